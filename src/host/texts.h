// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/reply_text.h"  // TRANSITIONAL
#include "host/log_text.h"    // TRANSITIONAL
#include "host/shell_text.h"  // TRANSITIONAL
