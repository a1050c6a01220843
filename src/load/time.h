// SPDX-License-Identifier: Apache-2.0
//
// Driver plug-ins include this header by its released name.
#pragma once

#include "workload/time.h"
