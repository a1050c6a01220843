// SPDX-License-Identifier: Apache-2.0
//
// Prints docs/DESCRIPTIONS.md, for `make reference`.
#include <cstdio>

#include "config/description_keys.h"

int main() {
  return std::fputs(raftperf::cluster::description_reference().c_str(), stdout) < 0 ? 1 : 0;
}
