package io.barnabas.tiering.backup;

import io.barnabas.metadata.ImageCodec;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.Monitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/**
 * Builds the report on restorable clusters and past restores by reading the bucket. Concurrent
 * queries share one report and one thread.
 */
public final class RestoreReports {
  private record Listing(String key, int maxBytes) {}

  private final TieringNode node;
  private final Backups backups;
  private final Monitor lock;

  /** The running or most recent report. Guarded by lock. */
  private @Nullable CompletableFuture<RestoreReport> last;

  /** The readable sources of the last report, cached because a backup object never changes. */
  private volatile Map<Listing, RestoreReport.Source> cached = Map.of();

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

  private RestoreReport.Source source(String name, Listing listing) throws IOException {
    RestoreReport.Source known = cached.get(listing);
    if (known != null) {
      return known;
    }
    MetadataBackup metadata = new MetadataBackup(ImageCodec.decode(backups.read(listing.key())));
    boolean hasSchemas = metadata.hasSchemas().orElse(false);
    List<RestoreReport.Topic> all =
        MetadataBackup.usersTopics(node, metadata.image()).stream()
            .map(it ->
                new RestoreReport.Topic(it.name(), it.partitions().size(), metadata.isTiered(it)))
            .toList();
    List<RestoreReport.Topic> listed = List.copyOf(Json.prefixThatFits(all, listing.maxBytes()));
    Optional<String> note =
        listed.size() < all.size()
            ? Optional.of("Only %s of %s topics are listed.".formatted(listed.size(), all.size()))
            : Optional.empty();
    return new RestoreReport.Source(name, Backups.timeMs(listing.key()), listed, note, hasSchemas);
  }

  /**
   * Lists the other clusters in the bucket from which a restore is possible. One with unreadable
   * metadata is listed with a note, so that it does not prevent the restore of another.
   */
  private List<RestoreReport.Source> sources(Optional<String> own) throws IOException {
    List<RestoreReport.Source> sources = new ArrayList<>();
    Map<Listing, RestoreReport.Source> readable = new HashMap<>();
    List<String> names = backups.namespaces();
    for (String name : names) {
      Optional<String> key =
          own.equals(Optional.of(name))
              ? Optional.empty()
              : backups.newestKey(name, Backups.METADATA);
      if (key.isEmpty()) {
        continue;
      }
      Listing listing = new Listing(key.get(), Query.MAX_REPORT_BYTES / 8 / names.size());
      try {
        sources.add(source(name, listing));
        readable.put(listing, sources.getLast());
      } catch (IOException | RuntimeException e) {
        Optional<String> note =
            Optional.of("Its topics cannot be read: " + StoreFailures.reason(e));
        sources.add(
            new RestoreReport.Source(name, Backups.timeMs(key.get()), List.of(), note, false));
      }
    }
    cached = readable;
    return sources;
  }

  private RestoreReport read() {
    Optional<String> own = Namespaces.of(node.image());
    try {
      List<RestoreReport.Source> sources = sources(own);
      if (own.isEmpty()) {
        return new RestoreReport(sources, Optional.empty(), Optional.empty());
      }
      Optional<RestoreReport.Outcome> outcome =
          backups.readJson(own.get(), Backups.OUTCOME, RestoreReport.Outcome.class);
      Optional<Ancestry> ancestry = Ancestry.of(backups, own.get());
      return new RestoreReport(
          sources,
          outcome,
          ancestry.isEmpty() ? Optional.empty() : Optional.of(ancestry.get().origin(backups)));
    } catch (IOException e) {
      throw new KafkaStorageException("The bucket cannot be read: " + StoreFailures.reason(e), e);
    }
  }
}
