package io.barnabas.tiering.backup;

import io.barnabas.metadata.ImageCodec;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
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

  /** One cluster's unreadable metadata must not prevent the restore of another. */
  private RestoreReport.Source source(String name, String key, int maxBytes) {
    List<RestoreReport.Topic> listed = List.of();
    Optional<String> note = Optional.empty();
    try {
      MetadataBackup metadata = new MetadataBackup(ImageCodec.decode(backups.read(key)));
      List<RestoreReport.Topic> all =
          MetadataBackup.usersTopics(node, metadata.image()).stream()
              .map(
                  it ->
                      new RestoreReport.Topic(
                          it.name(), it.partitions().size(), metadata.isTiered(it)))
              .toList();
      listed = Json.fitting(all, maxBytes);
      if (listed.size() < all.size()) {
        note = Optional.of("Only %s of %s topics are listed.".formatted(listed.size(), all.size()));
      }
    } catch (IOException | RuntimeException e) {
      note = Optional.of("Its topics cannot be read: " + Outcomes.reason(e));
    }
    return new RestoreReport.Source(name, Backups.timeMs(key), listed, note);
  }

  private RestoreReport read() {
    Optional<String> own = Namespaces.of(node.image());
    try {
      List<RestoreReport.Source> sources = new ArrayList<>();
      List<String> names = backups.namespaces();
      int bytesEach = Query.MAX_REPORT_BYTES / 8 / Math.max(1, names.size());
      for (String name : names) {
        if (!own.equals(Optional.of(name))) {
          backups
              .newest(name, Backups.METADATA)
              .ifPresent(key -> sources.add(source(name, key, bytesEach)));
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
