package io.barnabas.tiering.backup;

import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.Outcomes;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.Monitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/** Reads reports from the bucket. Concurrent queries share one report and one thread. */
public final class RestoreReports {
  private final TieringNode node;
  private final Backups backups;
  private final Monitor lock;

  /** Guarded by the lock. */
  private @Nullable CompletableFuture<RestoreReport> last;

  public RestoreReports(TieringNode node, Backups backups) {
    this.node = node;
    this.backups = backups;
    lock = node.world().threads().newMonitor();
  }

  public CompletableFuture<RestoreReport> next() {
    return lock.locked(this::runningOrNew);
  }

  private CompletableFuture<RestoreReport> runningOrNew() {
    if (last == null || last.isDone()) {
      CompletableFuture<Void> started = new CompletableFuture<>();
      last = started.thenApply(_ -> read());
      node.world().threads().startPlatform("barnabas-tiering-report", () -> started.complete(null));
    }
    return last;
  }

  private RestoreReport read() {
    Optional<String> own = Namespaces.of(node.image());
    try {
      List<RestoreReport.Source> sources = new ArrayList<>();
      for (String name : backups.namespaces()) {
        if (!own.equals(Optional.of(name))) {
          backups
              .newest(name, Backups.METADATA)
              .ifPresent(key -> sources.add(new RestoreReport.Source(name, Backups.timeMs(key))));
        }
      }
      return new RestoreReport(
          sources,
          own.isEmpty()
              ? Optional.empty()
              : backups.readJson(own.get(), Backups.OUTCOME, RestoreReport.Outcome.class));
    } catch (IOException e) {
      throw new KafkaStorageException("The bucket cannot be read: " + Outcomes.reason(e), e);
    }
  }
}
