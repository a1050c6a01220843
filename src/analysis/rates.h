// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "analysis/comfort_zone.h"  // TRANSITIONAL
#include "analysis/point.h"         // TRANSITIONAL
#include "analysis/target.h"        // TRANSITIONAL
