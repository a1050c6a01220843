// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Threads whose failure ends the process: a node that half works would give wrong figures. */
public final class Threads {
  interface Task {
    void run() throws InterruptedException;
  }

  private Threads() {}

  /** Runs tasks in their order on one thread. Its queue has no limit of its own. */
  public static Executor executor(String name) {
    return Executors.newSingleThreadExecutor(tasks -> create(name, tasks));
  }

  /**
   * With fewer than three cores the common pool has one thread, and CompletableFuture then starts a
   * new thread for every asynchronous stage. Must be called before the first future is made.
   */
  static void enableCommonPool() {
    if (Runtime.getRuntime().availableProcessors() < 3) {
      System.getProperties()
          .putIfAbsent("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
    }
  }

  static void start(String name, Task task) {
    create(name, () -> {
      try {
        task.run();
      } catch (InterruptedException e) {
        throw new IllegalStateException("nobody interrupts this thread", e);
      }
    }).start();
  }

  private static Thread create(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failed, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    return thread;
  }
}
