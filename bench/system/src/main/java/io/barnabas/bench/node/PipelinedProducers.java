package io.barnabas.bench.node;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.trial.Trial;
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
record PipelinedProducers(PipelinedProducer.Requests requests, int count) {
  public PipelinedProducers(PipelinedProducer.Load load, int count) {
    this(PipelinedProducer.Requests.of(load), count);
  }

  /** Writes for some time, and notes rate, latencies and processor time. */
  void measure(Trial trial, String figure, int seconds) throws Exception {
    trial.metered(
        figure,
        () -> {
          PipelinedProducer.Outcome all = run(trial.client(), seconds);
          trial.add(figure + ": records/s", all.recordsPerSecond());
          all.latencies().report(trial, figure, 0);
          return all.valueBytes();
        });
  }

  /** Writes for some time; returns the outcome of all clients together. */
  PipelinedProducer.Outcome run(Endpoint broker, int seconds)
      throws InterruptedException, ExecutionException {
    List<Callable<PipelinedProducer.Outcome>> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      PipelinedProducer.Requests own = requests.from(i * requests.frames().size() / count);
      clients.add(
          () -> {
            try (RawConnection connection = new RawConnection(broker)) {
              return PipelinedProducer.run(connection, own, Integer.MAX_VALUE, seconds);
            }
          });
    }
    List<PipelinedProducer.Outcome> outcomes = new ArrayList<>();
    long beganNanos = System.nanoTime();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<PipelinedProducer.Outcome> done : threads.invokeAll(clients)) {
        outcomes.add(done.get());
      }
    }
    return new PipelinedProducer.Outcome(
        outcomes.stream().mapToLong(PipelinedProducer.Outcome::records).sum(),
        outcomes.stream().mapToLong(PipelinedProducer.Outcome::valueBytes).sum(),
        (System.nanoTime() - beganNanos) / 1e9,
        Latencies.together(outcomes.stream().map(PipelinedProducer.Outcome::latencies).toList()));
  }
}
