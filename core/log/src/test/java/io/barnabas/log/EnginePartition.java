package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.Randomness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** A partition over several starts. Does to its log what a leading or following replica does. */
final class EnginePartition {
  private static final int NAME_DIGITS = 20;

  private final TopicIdPartition id;
  private final Randomness random;
  private final Script script;
  private final LogConfig config;
  private final LogModel model = new LogModel();
  private final EngineBounds bounds;
  private final WrittenBatches batches;
  private @Nullable PartitionLog log;
  private @Nullable EngineAppends appends;
  private int leaderEpoch = -1;

  /**
   * The newest epoch of truncated or lost records. The records in their place have a later epoch.
   */
  private int newestLost = -1;

  private boolean leads;

  /**
   * A partition without a log yet.
   *
   * @param paddingBytes the greatest length that is added to some values
   */
  EnginePartition(
      TopicIdPartition id, Randomness random, Script script, LogConfig config, int paddingBytes) {
    this.id = id;
    this.random = random;
    this.script = script;
    this.config = config;
    bounds = new EngineBounds(model, script);
    batches = new WrittenBatches(model, random, paddingBytes);
  }

  TopicIdPartition id() {
    return id;
  }

  LogConfig config() {
    return config;
  }

  /** The open log. */
  PartitionLog log() {
    return Objects.requireNonNull(log, "opened before");
  }

  private EngineAppends appends() {
    return Objects.requireNonNull(appends, "opened before");
  }

  /** Takes the log that was opened after a start or in another directory. */
  void opened(PartitionLog opened) throws IOException {
    log = opened;
    appends = new EngineAppends(opened, random, script, model, bounds, batches);
    bounds.checkOpened(opened);
    opened.watchHighWatermark(bounds::highWatermark);
    opened.onFlushed(end -> bounds.acknowledged(opened));
    if (bounds.restart().isPresent()) {
      // Some is gone of what is newer than what compaction has left; the leader has none of it.
      beginAnewAt(bounds.restart().getAsLong());
    }
    check("recovered");
    leaderEpoch++;
    newestLost = leaderEpoch - 1;
    changeRole();
  }

  /** As {@link EngineBounds#journalDamaged}. */
  void journalDamaged(boolean looksTorn) {
    bounds.journalDamaged(looksTorn);
  }

  /** As {@link EngineBounds#checkLoss}. */
  void checkLoss(CorruptLogException loss) {
    bounds.checkLoss(loss);
  }

  /** Whether the log was not opened since its journal was damaged. */
  boolean hasDamagedJournal() {
    return bounds.hasDamagedJournal();
  }

  /** Compares the log with the model. */
  void check(String what) throws IOException {
    raiseWhole();
    long clean =
        Samples.directory(log())
            .services()
            .files()
            .cleanerCheckpoint()
            .firstDirtyOffset(id.topicPartition())
            .orElse(0);
    LogCheck.Limits limits = bounds.limits(config.isCompacted() ? clean : 0);
    new LogCheck(log(), model, random, what, limits).check();
  }

  /** Notes the records that cannot be compacted yet. */
  void raiseWhole() throws IOException {
    if (config.isCompacted()) {
      bounds.raiseWhole(activeBase());
    }
  }

  private long activeBase() throws IOException {
    LogDirectory directory = Samples.directory(log());
    Path folder = directory.path().resolve(id.topic() + "-" + id.partition());
    return directory.services().world().disk().list(folder).stream()
        .map(Object::toString)
        .filter(file -> file.endsWith(".log"))
        .mapToLong(file -> Long.parseLong(file, 0, NAME_DIGITS, 10))
        .max()
        .orElse(0);
  }

  /**
   * The log was closed cleanly.
   *
   * @param hasRoom whether the disk had space
   */
  void closed(boolean hasRoom) {
    bounds.closed(log(), hasRoom);
  }

  // --- operations on the log

  void changeRole() throws IOException {
    boolean led = leads;
    leads = random.nextInt(3) > 0;
    boolean truncations = !leads && random.nextInt(2) == 0;
    if (truncations || led != leads || random.nextInt(2) == 0) {
      leaderEpoch++;
    }
    script.add("%s in epoch %s", leads ? "leads" : "follows", leaderEpoch);
    if (leads) {
      assertThat(log().assignEpochStart(leaderEpoch)).as("begins").isEqualTo(model.end());
    } else {
      log().beginToFollow(leaderEpoch);
    }
    if (truncations) {
      truncate();
    }
  }

  void append() throws IOException {
    if (leads) {
      appends().asLeader(leaderEpoch);
    } else {
      appends().asFollower(leaderEpoch, newestLost + 1);
    }
  }

  void repeat() throws IOException {
    if (leads) {
      appends().repeat(leaderEpoch);
    }
  }

  void flush() {
    CompletableFuture<Void> flushed = new CompletableFuture<>();
    log().whenFlushed(model.end(), () -> flushed.complete(null));
    flushed.join();
    bounds.acknowledged(log());
    script.add("flushed, safe to %s", bounds.safeEnd());
    if (log().isUsable() && config.flushMessages() == 1) {
      assertThat(bounds.safeEnd()).as("flushed").isEqualTo(model.end());
    }
    bounds.replicate(random);
  }

  private void truncate() throws IOException {
    long before = model.end();
    long by = random.nextInt(random.nextInt(4) == 0 ? 40 : 6);
    long least = Math.max(log().view().logStartOffset(), bounds.highWatermark());
    long to = Math.max(least, before - by);
    script.add("truncate to %s of %s", to, before);
    newestLost = leaderEpoch - 1;
    long end = Math.min(before, model.endIfTruncated(to));
    bounds.cut(log(), end, () -> log().truncateTo(to, leaderEpoch));
    assertThat(log().view().logEndOffset()).as("cut").isEqualTo(end);
    if (to < before && config.flushMessages() == 1) {
      bounds.allIsSafe();
    }
  }

  /** The leader has none of these records any more. */
  void beginAnew() throws IOException {
    if (!leads && random.nextInt(6) == 0) {
      beginAnewAt(Math.max(0, model.end() - 10 + random.nextInt(40)));
    }
  }

  private void beginAnewAt(long offset) throws IOException {
    script.add("begin anew at %s", offset);
    leaderEpoch++;
    newestLost = leaderEpoch - 1;
    log().beginToFollow(leaderEpoch);
    bounds.restart(log(), offset, () -> log().truncateFullyAndStartAt(offset, leaderEpoch));
  }

  void deleteRecords() throws IOException {
    LogView view = log().view();
    long start = view.logStartOffset();
    long room = Math.min(bounds.highWatermark(), view.acknowledgedEnd()) - start;
    if (room > 0 && random.nextInt(4) == 0) {
      long to = start + 1 + random.nextInt((int) room);
      boolean durably = random.nextInt(2) == 0;
      script.add("delete records before %s%s", to, durably ? "" : ", which may be taken back");
      bounds.delete(log(), to, durably);
    }
  }
}
