package io.barnabas.server;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.HeapLimits;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.settings.DecimalRange;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;

/** The settings of the work in each data directory: checkpoints, the journal, compaction. */
final class LogSettings {
  private static final long MIB = 1 << 20;
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Integer> PRODUCER_EXPIRATION_MS =
      DECLARE
          .ofInt("producer.id.expiration.ms", 86_400_000, atLeast(1))
          .live()
          .doc(LOW, "How long the state of an idle producer is kept.");
  private static final Setting<Long> RETENTION_CHECK_MS =
      DECLARE
          .ofLong("log.retention.check.interval.ms", 300_000, atLeast(1))
          .doc("How often retention deletes old segments.");
  private static final Setting<Long> RECOVERY_CHECKPOINT_MS =
      DECLARE
          .ofLong("log.flush.offset.checkpoint.interval.ms", 60_000, atLeast(1))
          .nearest(given -> given == 0 ? 1 : given)
          .doc(LOW, "How often the recovery points are checkpointed.");
  private static final Setting<Long> WATERMARK_CHECKPOINT_MS =
      DECLARE
          .ofLong("replica.high.watermark.checkpoint.interval.ms", 5_000, atLeast(1))
          .doc(HIGH, "How often the high watermarks are checkpointed.");
  private static final Setting<Integer> SCRUB_RATE =
      DECLARE
          .ofInt("log.scrub.bytes.per.second", 4 << 20, atLeast(0))
          .doc(
              LOW,
              "How fast the node verifies the checksums of all stored records. It does so after a"
                  + " restart and once a week, to find corruption while good replicas exist. 0"
                  + " switches the check off.");
  private static final Setting<Integer> JOURNAL_BYTES =
      DECLARE
          .ofInt("log.journal.max.bytes", JournalOptions.DEFAULT_BYTES, atLeast(0))
          .doc(
              LOW,
              "How large the write-ahead journal of a data directory may get. Records are"
                  + " acknowledged once the journal is fsynced; their segments are fsynced later."
                  + " The journal exceeds 128 MiB only while more than 256 partitions are written,"
                  + " which saves fsyncs and lengthens the recovery after a crash."
                  + " With 0 there is no journal, and each acknowledgement waits for an fsync of"
                  + " the segment, which is slower.");
  private static final Setting<Boolean> COMPACTS =
      DECLARE
          .ofBoolean("log.cleaner.enable", true)
          .doc(
              "Whether topics with cleanup.policy=compact are compacted, one partition at a time.");
  private static final Setting<Long> DEDUPE_BYTES =
      DECLARE
          .ofLong("log.cleaner.dedupe.buffer.size", 128 * MIB, atLeast(MIB))
          .nearest(given -> given > 0 ? Math.max(given, MIB) : given)
          .live()
          .doc(
              "The most memory for the keys of a partition that is being compacted, at 24 bytes a"
                  + " key, and never more than an eighth of the heap. If there are more keys, it"
                  + " takes more than one pass.");
  private static final Setting<Double> LOAD_FACTOR =
      DECLARE
          .ofDouble("log.cleaner.io.buffer.load.factor", 0.9, DecimalRange.between(0.01, 1))
          .live()
          .doc(
              LOW,
              "How full the buffer of log.cleaner.dedupe.buffer.size may get. A fuller buffer is"
                  + " slower.");
  private static final Setting<Double> CLEANER_RATE =
      DECLARE
          .ofDouble(
              "log.cleaner.io.max.bytes.per.second", Double.MAX_VALUE, DecimalRange.atLeast(1))
          .live()
          .doc("How many bytes compaction reads and writes in a second.");
  private static final Setting<Long> CLEANER_BACKOFF_MS =
      DECLARE
          .ofLong("log.cleaner.backoff.ms", 15_000, atLeast(1))
          .live()
          .nearest(given -> given == 0 ? 1 : given)
          .doc("The pause when there is nothing to compact.");

  static final Declarations ALL = DECLARE.build();

  private LogSettings() {}

  static LogDirectoryOptions options(NodeSettings settings) {
    int directories = settings.logDirs().size();
    return new LogDirectoryOptions(
        settings.get(PRODUCER_EXPIRATION_MS),
        settings.get(RETENTION_CHECK_MS),
        settings.get(RECOVERY_CHECKPOINT_MS),
        settings.get(WATERMARK_CHECKPOINT_MS),
        settings.get(SCRUB_RATE),
        LogDirectoryOptions.SCRUB_PAUSE_MS,
        new CleanerOptions(
            settings.get(COMPACTS),
            // Each data directory has its own cleaner, so they divide the buffer.
            Math.min(settings.get(DEDUPE_BYTES), LogDeclarations.COMPACTION_MAPS.bytes())
                / directories,
            settings.get(LOAD_FACTOR),
            settings.get(CLEANER_RATE),
            settings.get(CLEANER_BACKOFF_MS)),
        JournalOptions.ofBytes(
            settings.get(JOURNAL_BYTES),
            OpenFileLimit.unsyncedLogs(OpenFileLimit.ofProcess(), directories)),
        HeapLimits.forEachOf(directories));
  }
}
