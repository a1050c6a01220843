// SPDX-License-Identifier: Apache-2.0
#pragma once

// Plug-ins written for the first release include this header.
#include "base/files.h"
