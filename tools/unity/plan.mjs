// SPDX-License-Identifier: Apache-2.0
//
// For cmake/Unity.cmake. Each argument is TARGET[=BATCH_SIZE]|SOURCE|...; prints a CMake list of batches, each as TARGET|SOURCE|...
import { batches } from "./batches.mjs";

const planned = process.argv.slice(2).flatMap((argument) => {
  const [head, ...sources] = argument.split("|");
  const [target, size] = head.split("=");
  return batches(sources, size ? Number(size) : undefined).filter((batch) => batch.length > 1).map((batch) => [target, ...batch].join("|"));
});
process.stdout.write(planned.join(";"));
