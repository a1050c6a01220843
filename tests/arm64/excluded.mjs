// SPDX-License-Identifier: Apache-2.0
//
// The unit tests that `make test-arm64` reports as skipped.

/** @type {[RegExp, string][]} */
const EXCLUDED = [
  [/^commands\.(Order\.Of|ConfirmedRate\.Holds|CapacitySearch\.(ThroughputAverages|TheRangeHolds|Scattered))/,
    "many simulated searches take too long under qemu-user"],
  [/^nodes\.OldKernel\./, "qemu-user does not let a program install seccomp filters"],
  [/^nodes\.ThreadStates\.ShowASystemCall/, "/proc shows the system calls of qemu-user, by their numbers on the host"],
];

/** @type {(name: string) => string | undefined} */
export const whyNotEmulated = (name) => EXCLUDED.find(([pattern]) => pattern.test(name))?.[1];
