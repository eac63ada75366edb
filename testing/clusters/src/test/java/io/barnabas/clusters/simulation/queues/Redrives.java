package io.barnabas.clusters.simulation.queues;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.queues.Redrive;
import io.barnabas.admin.queues.Redriver;
import io.barnabas.admin.records.BoundedLookup;
import io.barnabas.admin.records.RecordLookup;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.tools.Tools;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * Runs the redrive of {@code groups redrive}. It never sends an aborted record back, and at rest it
 * sends no more than its preview has counted.
 */
final class Redrives {
  private static final int MAX_RECORD_BYTES = 1 << 20;

  private final Simulation simulation;
  private final QueueProducer producer;
  private final Tools tools;

  /** The names of the records that were to be sent back. */
  private final List<String> sent = new ArrayList<>();

  Redrives(Simulation simulation, QueueProducer producer) {
    this.simulation = simulation;
    this.producer = producer;
    tools = new Tools(simulation);
  }

  /** Sends a few dead letters back while faults go on. */
  boolean attempt() {
    long endNanos = simulation.now() + 500 * ClusterRun.MILLISECOND_NANOS;
    return tools
        .attempt(
            reports -> run(reports, Optional.of(new Sender()), () -> simulation.now() > endNanos))
        .filter(redrive -> redrive.records() > 0)
        .isPresent();
  }

  /** Previews and sends the next dead letters. */
  void complete() {
    int most = 5 + simulation.below(40);
    Redrive preview =
        tools.insist("a redrive is previewed", it -> run(it, Optional.empty(), after(most)));
    Redrive done =
        tools.insist("a redrive ends", it -> run(it, Optional.of(new Sender()), after(most)));
    boolean sawAll = preview.stops().isEmpty() && preview.records() + preview.skipped() == most;
    if (sawAll
        && done.records() > preview.records()
        && !simulation.isCompacted(QueueCluster.JOBS)) {
      throw new AssertionError(
          "a redrive exceeds its preview: %s after %s".formatted(done, preview));
    }
  }

  private static BooleanSupplier after(int letters) {
    int[] left = {letters};
    return () -> --left[0] == 0;
  }

  private Redrive run(
      Reports reports, Optional<Producer<byte[], byte[]>> sender, BooleanSupplier isOver) {
    try (NodeClient client = reports.nodeClient()) {
      Function<IsolationLevel, RecordLookup> lookup =
          isolation -> new BoundedLookup(tools.admin(), client, isolation, MAX_RECORD_BYTES);
      var lookups =
          new Redriver.Lookups(
              lookup.apply(IsolationLevel.READ_UNCOMMITTED),
              lookup.apply(IsolationLevel.READ_UNCOMMITTED),
              lookup.apply(IsolationLevel.READ_COMMITTED));
      var scope = new Redriver.Scope(true, "", Set.of(), Optional.empty(), isOver);
      return Redriver.run(tools.admin(), QueueCluster.GROUP, scope, lookups, sender).redrive();
    }
  }

  /** Returns how many records were sent back. */
  int check(QueueLogs logs) {
    Set<String> aborted =
        logs.jobs().stream()
            .filter(QueueLogs.Job::aborted)
            .map(QueueLogs.Job::value)
            .collect(Collectors.toSet());
    for (String name : sent) {
      if (aborted.contains(name) || simulation.history().isAborted(name)) {
        throw new AssertionError("an aborted record is redriven: " + name);
      }
    }
    return sent.size();
  }

  /** Stands in for Kafka's producer. Each record gets a new name, because names are unique. */
  private final class Sender extends MockProducer<byte[], byte[]> {
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // A simulated thread waits in it.
    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
      Header name = record.headers().lastHeader("name");
      sent.add(Utils.utf8(name == null ? record.value() : name.value()));
      SimpleRecord copy =
          producer.record("redriven-" + sent.size(), simulation.world().clock().wallTimeMillis());
      return producer.send(record.partition(), MemoryRecords.withRecords(Compression.NONE, copy))
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.failedFuture(
              new NetworkException("The record was not acknowledged."));
    }
  }
}
