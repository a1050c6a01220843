// SPDX-License-Identifier: Apache-2.0
//
// Prints docs/FINDINGS.md, for `make reference`.
#include <cstdio>

#include "findings/table.h"

int main() {
  return std::fputs(raftperf::conclude::findings_reference().c_str(), stdout) < 0 ? 1 : 0;
}
