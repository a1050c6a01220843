// SPDX-License-Identifier: Apache-2.0
//
// The tests that only `make test-deep` runs.

/** @typedef {import("./selection.mjs").Test} Test */

/** Other load on the machine can change the outcome of these tests, so they run one at a time. */
const CLOCK_DEPENDENT = [
  // A real stall must stand out from those of the machine. src/run/diagnose tests the rules on fixed samples.
  /^e2e\.(StallCause|StallPeriod|MachinePause|EtcdStall|ZookeeperStall)\./,
  /^e2e\.HowTo\.FindsTheCauseOfSpikes/,
  // A verdict rests on measured rates.
  /^e2e\.Builds\.(ASlowBuildFails|TheSameBuildIs)/,
  /^e2e\.Conclusion\.ADeclineIs/,
  /^e2e\.HowTo\.ChecksABranch/,
  /^e2e\.Search\.LeavesARecordOfEveryRun/,
  /\/ExplainedWaits\./,
  // Resuming keeps only valid points, and other load makes short ones INVALID.
  /^e2e\.Sweep\.KilledInTheMiddle/,
  // Two observers must agree within a tolerance.
  /^e2e\.(LibraftCost\.|EtcdCost\.ASlowDisk|EtcdOperations\.|EtcdFaults\.TheOutageOf)/,
  /^foreign\.members$/,
  // A duration has an upper limit.
  /^e2e\.BadOutput\.WaitingForALeaderCanBeInterrupted/,
  /^e2e\.EmulatedNetwork\.AWriteTakesTheRoundTrip/,
  /^e2e\.EtcdFaults\.AStalledResultFile/,
  /^fleet_e2e\.FleetTroubleTest\.AnotherHostKey/,
];

/** Tests over many seeds. Other load does not change their outcome, but they take minutes. */
const MANY_SEEDS = /\/NoisyComparisons\.|\/(Limit|FewStalls)Accuracy\.|\.MoreSeeds\/|\/KeptFailure\.FailsBench/;

/** @type {(test: Test) => boolean} */
export const dependsOnClock = ({ name }) => CLOCK_DEPENDENT.some((pattern) => pattern.test(name));

/** @type {(test: Test) => boolean} */
export const isStatistical = (test) => dependsOnClock(test) || MANY_SEEDS.test(test.name);
