// SPDX-License-Identifier: Apache-2.0
//
// For cmake/Unity.cmake. Each argument is TARGET|SOURCE|...; prints a CMake list of batches in that form.
import { batches } from "./batches.mjs";

const planned = process.argv.slice(2).flatMap((argument) => {
  const [target, ...sources] = argument.split("|");
  return batches(sources).filter((batch) => batch.length > 1).map((batch) => [target, ...batch].join("|"));
});
process.stdout.write(planned.join(";"));
