package io.barnabas.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Several raw clients at once. Each sends all the requests in turn, and begins with another one.
 *
 * @param count how many clients there are
 */
record RawProducers(RawProducer.Requests requests, int count) {
  RawProducers(RawProducer.Load load, int count) {
    this(RawProducer.Requests.of(load), count);
  }

  /** Writes for some time, and notes rate, latencies and processor time. */
  void measure(Trial trial, String figure, int seconds) throws Exception {
    trial.metered(
        figure,
        () -> {
          double machineBefore = ProcessUsage.machineCpuSeconds();
          RawProducer.Outcome all = run(trial.client(), seconds);
          double spent = ProcessUsage.machineCpuSeconds() - machineBefore;
          trial.add(figure + ": records/s", all.recordsPerSecond());
          all.latencies().report(trial, figure, 0);
          trial.add(figure + ": machine CPU s/GB", spent / (all.valueBytes() / 1e9));
          return all.valueBytes();
        });
  }

  /** Writes for some time; returns the outcome of all clients together. */
  RawProducer.Outcome run(Endpoint broker, int seconds)
      throws InterruptedException, ExecutionException {
    List<Callable<RawProducer.Outcome>> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      RawProducer.Requests own = requests.from(i * requests.frames().size() / count);
      clients.add(
          () -> {
            try (RawConnection connection = new RawConnection(broker)) {
              return RawProducer.run(connection, own, Integer.MAX_VALUE, seconds);
            }
          });
    }
    List<RawProducer.Outcome> outcomes = new ArrayList<>();
    long beganNanos = System.nanoTime();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<RawProducer.Outcome> done : threads.invokeAll(clients)) {
        outcomes.add(done.get());
      }
    }
    return new RawProducer.Outcome(
        outcomes.stream().mapToLong(RawProducer.Outcome::records).sum(),
        outcomes.stream().mapToLong(RawProducer.Outcome::valueBytes).sum(),
        (System.nanoTime() - beganNanos) / 1e9,
        Latencies.together(outcomes.stream().map(RawProducer.Outcome::latencies).toList()));
  }
}
