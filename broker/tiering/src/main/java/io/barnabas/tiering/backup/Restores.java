package io.barnabas.tiering.backup;

import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.RestoreReport.Outcome;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.StoreAccess;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Restore} on the active controller while the cluster has the setting that asks for
 * one. Stores its outcome in the bucket, where any node finds it, and removes the setting. For one
 * thread.
 */
public final class Restores implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Restores.class);

  private final TieringNode node;
  private final Backups backups;
  private final RestoreTarget target;
  private final StoreAccess store;

  /** The restore in progress, which keeps its state from one attempt to the next. */
  private Optional<Restore> running = Optional.empty();

  public Restores(TieringNode node, Backups backups, SegmentClient segments, StoreAccess store) {
    this.store = store;
    this.node = node;
    this.backups = backups;
    target = new RestoreTarget(node, segments);
  }

  /**
   * Starts or continues a restore from the bucket, if the cluster's settings request one. Safe to
   * repeat after a failure.
   */
  public void advance() throws IOException {
    Optional<String> asked =
        SegmentSettings.restoreSource(node.image()).filter(_ -> node.controller().isActive());
    running = running.filter(restore -> asked.equals(Optional.of(restore.source())));
    if (asked.isEmpty() || !target.ensureInternalTopics() || !store.allowsUploads()) {
      return;
    }
    String source = asked.get();
    String own = Namespaces.of(node.image()).orElseThrow();
    Outcome outcome;
    try {
      outcome = runRestore(source, own);
    } catch (InvalidRequestException e) {
      outcome =
          Outcome.refused(
              node.world().randomness().nextLong(), source, String.valueOf(e.getMessage()));
    }
    backups.write(own, Backups.OUTCOME, 0, Json.bytesOf(outcome));
    target.commitMetadata(image ->
        SegmentSettings.restoreSource(image).equals(asked)
            ? List.of(removal(RestoreQuery.FROM), removal(RestoreQuery.ADOPT))
            : List.of());
    running = Optional.empty();
    log(outcome);
    if (backups.newestKey(own, Backups.ANCESTRY).isPresent()) {
      backups.write(own, Backups.RESTORED, 0, Json.bytesOf(source));
    }
  }

  private Outcome runRestore(String source, String own) throws IOException {
    if (running.isEmpty()) {
      Optional<Ancestry> earlier = Ancestry.of(backups, own);
      if (earlier.isPresent()) {
        Optional<Outcome> first = unreportedOutcome(earlier.get(), source, own);
        return first.isPresent() ? first.get() : adoptLater(earlier.get(), source, own);
      }
      running = Optional.of(Restore.begin(node, backups, target, source));
    }
    return running.get().complete();
  }

  /** The outcome of a restore whose controller did all the work, but may not have reported it. */
  private Optional<Outcome> unreportedOutcome(Ancestry ancestry, String source, String own)
      throws IOException {
    boolean asksForMore =
        !ancestry.source().equals(source)
            || (SegmentSettings.restoreAdopts(node.image()) && ancestry.awaitsAdoption());
    if (asksForMore || backups.newestKey(own, Backups.RESTORED).isPresent()) {
      return Optional.empty();
    }
    return backups
        .readJson(own, Backups.FIRST_OUTCOME, Outcome.class)
        .map(outcome -> outcome.withId(node.world().randomness().nextLong()));
  }

  private Outcome adoptLater(Ancestry ancestry, String source, String own) throws IOException {
    if (!ancestry.missing().isEmpty() && backups.newestKey(own, Backups.RESTORED).isEmpty()) {
      // This may still be the request for the restore, whose operator has not seen what is missing.
      throw new InvalidRequestException(
          "This cluster has already been restored, but not completely, and has adopted nothing. "
              + String.join(" ", ancestry.missing()));
    }
    if (!SegmentSettings.restoreAdopts(node.image()) || !ancestry.source().equals(source)) {
      throw new InvalidRequestException("This cluster has already been restored.");
    }
    ancestry.withSourceAdoptedLate(backups).storeLate(backups, own);
    return Outcome.adoptedLater(node.world().randomness().nextLong(), source);
  }

  private static void log(Outcome outcome) {
    if (outcome.isIncomplete()) {
      LOG.warn(
          "The restore from the bucket is incomplete: {}",
          Printable.line(outcome.notes().getFirst()));
    } else if (outcome.isLateAdoption()) {
      LOG.info("The cluster has adopted the objects of {}", outcome.source());
    } else {
      LOG.info(
          "The restore from the bucket has ended: {}",
          outcome.refusal().orElse(outcome.topics() + " topics"));
    }
  }

  private static MetadataRecord removal(String setting) {
    return new MetadataRecord.ConfigChanged(SegmentSettings.CLUSTER, setting, Optional.empty());
  }

  @Override
  public void close() {
    target.close();
  }
}
