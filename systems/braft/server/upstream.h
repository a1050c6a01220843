// SPDX-License-Identifier: Apache-2.0
//
// The headers of braft and brpc. They define macros named like those of base/check.h; ours
// hold again after them.
#pragma once

#include "base/check.h"

#pragma push_macro("CHECK")
#pragma push_macro("CHECK_EQ")
#undef CHECK
#undef CHECK_EQ

#include <braft/log_manager.h>
#include <braft/raft.h>
#include <braft/storage.h>
#include <braft/util.h>
#include <brpc/controller.h>
#include <brpc/destroyable.h>
#include <brpc/protocol.h>
#include <brpc/server.h>
#include <brpc/socket.h>

#undef CHECK
#undef CHECK_EQ
#pragma pop_macro("CHECK_EQ")
#pragma pop_macro("CHECK")
