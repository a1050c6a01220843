// SPDX-License-Identifier: Apache-2.0
//
// Driver plug-ins include this header by its released name.
#pragma once

#include "load/completion.h"
#include "load/counters.h"
#include "workload/operation.h"
#include "workload/workload.h"
