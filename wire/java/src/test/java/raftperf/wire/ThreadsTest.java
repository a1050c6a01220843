// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;

/** The common pool is sized once, so each case has a JVM of its own. */
class ThreadsTest {
  /** Prints how many threads run a future's asynchronous stages. */
  public static void main(String[] arguments) {
    Threads.enableCommonPool();
    System.out.print(new CompletableFuture<>().defaultExecutor() instanceof ForkJoinPool pool
        ? pool.getParallelism() : "one for each");
  }

  @Test
  void futuresUseThePoolOnTwoCores() throws IOException {
    assertEquals("2", threadsWith("-XX:ActiveProcessorCount=2"));
  }

  @Test
  void largerMachinesAndTheUserKeepTheirPools() throws IOException {
    assertEquals("7", threadsWith("-XX:ActiveProcessorCount=8"));
    assertEquals("5", threadsWith("-XX:ActiveProcessorCount=2",
        "-Djava.util.concurrent.ForkJoinPool.common.parallelism=5"));
  }

  private static String threadsWith(String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(flags));
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), ThreadsTest.class.getName()));
    Process child = new ProcessBuilder(command).start();
    return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
