package io.barnabas.bench.client;

import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs jobs side by side, each on a thread of its own. */
public final class Workers {

  /** The work of one thread. */
  public interface Job {
    void run() throws Exception;
  }

  private Workers() {}

  /** Returns when all jobs have ended. The first failure interrupts the other jobs. */
  public static void run(List<Job> jobs) throws InterruptedException, ExecutionException {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      CompletionService<Job> ended = new ExecutorCompletionService<>(threads);
      for (Job job : jobs) {
        var _ =
            ended.submit(() -> {
              job.run();
              return job;
            });
      }
      try {
        for (int i = 0; i < jobs.size(); i++) {
          ended.take().get();
        }
      } finally {
        threads.shutdownNow();
      }
    }
  }
}
