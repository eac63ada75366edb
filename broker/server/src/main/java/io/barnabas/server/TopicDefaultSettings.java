package io.barnabas.server;

import static io.barnabas.settings.Declarations.number;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.ClusterDefaults;
import io.barnabas.metadata.settings.DecimalRange;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Values;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef.ValidList;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigDef.Validator;

/**
 * Declares the node settings that are the defaults of topic settings, such as log.retention.ms for
 * retention.ms.
 */
final class TopicDefaultSettings {
  private static final int MIB = 1 << 20;
  private static final long HOUR_MS = 3_600_000;
  private static final long DAY_MS = 24 * HOUR_MS;
  private static final Validator NOT_NEGATIVE = number("[0,...]", time -> time >= 0, "at least 0");

  /**
   * Validates a retention time. Any negative number means no limit, as in Kafka. Zero is refused,
   * because it would delete all records.
   */
  private static final Validator RETENTION =
      number("-1 or [1,...]", time -> time != 0, "-1 or at least 1");

  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Integer> MIN_INSYNC_REPLICAS =
      DECLARE
          .ofInt("min.insync.replicas", 1, atLeast(1))
          .defaultOfTopics("min.insync.replicas")
          .doc(
              HIGH,
              "The smallest ISR with which a partition accepts records from producers with"
                  + " acks=all. In a cluster of several nodes it is a setting of the whole cluster."
                  + " A new cluster takes the active controller's value. If that is not given, the"
                  + " value becomes 2 once there are three brokers.");
  private static final Setting<Boolean> UNCLEAN_ELECTIONS =
      DECLARE
          .ofBoolean("unclean.leader.election.enable", false)
          .defaultOfTopics("unclean.leader.election.enable")
          .doc(
              HIGH,
              "Whether a replica that may lack acknowledged records can lead if no other replica is"
                  + " left. Those records are lost then. A setting of the whole cluster, like"
                  + " min.insync.replicas; a topic may have its own.");

  // Batches.
  static {
    DECLARE
        .ofInt("message.max.bytes", MIB + 12, atLeast(0))
        .defaultOfTopics("max.message.bytes")
        .doc(HIGH, "The largest record batch.");
    DECLARE
        .ofInt("max.decompressed.message.bytes", 100 * MIB, atLeast(1))
        .defaultOfTopics("max.decompressed.message.bytes")
        .doc("The largest size of a batch after decompression. A larger batch is refused.");
    DECLARE
        .ofString(
            "compression.type",
            "producer",
            ValidString.in("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"))
        .defaultOfTopics("compression.type")
        .doc("How records are compressed on disk; producer: as the producer sent them.");
    declareLevel("gzip", -1, between(-1, 9));
    declareLevel("lz4", 9, between(1, 17));
    declareLevel("zstd", 3, between(-131_072, 22));
    DECLARE
        .ofString(
            "log.message.timestamp.type",
            "CreateTime",
            ValidString.in("CreateTime", "LogAppendTime"))
        .defaultOfTopics("message.timestamp.type")
        .doc("The source of a record's timestamp: the producer or the broker.");
    DECLARE
        .ofLong("log.message.timestamp.before.max.ms", Long.MAX_VALUE, atLeast(0))
        .defaultOfTopics("message.timestamp.before.max.ms")
        .doc("How far a producer's timestamp may lie in the past.");
    DECLARE
        .ofLong("log.message.timestamp.after.max.ms", HOUR_MS, atLeast(0))
        .defaultOfTopics("message.timestamp.after.max.ms")
        .doc("How far a producer's timestamp may lie in the future.");
  }

  // Segments.
  static {
    DECLARE
        .ofInt("log.segment.bytes", 1024 * MIB, atLeast(MIB))
        .defaultOfTopics("segment.bytes")
        .doc(HIGH, "The size at which a log rolls a new segment.");
    DECLARE
        .optionalLong("log.roll.ms", number("[1,...]", time -> time >= 1, "at least 1"))
        .defaultOfTopics("segment.ms", MILLISECONDS)
        .doc("The age at which a log rolls a new segment. Overrides log.roll.hours.");
    DECLARE
        .ofInt("log.roll.hours", 168, atLeast(1))
        .defaultOfTopics("segment.ms", HOURS)
        .doc("The age at which a log rolls a new segment, in hours.");
    DECLARE
        .optionalLong("log.roll.jitter.ms", NOT_NEGATIVE)
        .defaultOfTopics("segment.jitter.ms", MILLISECONDS)
        .doc(
            "How much earlier than log.roll.ms a log may roll a new segment. Overrides"
                + " log.roll.jitter.hours.");
    DECLARE
        .ofInt("log.roll.jitter.hours", 0, atLeast(0))
        .defaultOfTopics("segment.jitter.ms", HOURS)
        .doc(
            "How many hours earlier than log.roll.hours a log may roll a new segment, so that not"
                + " all partitions do it at once.");
    DECLARE
        .ofLong("log.flush.interval.messages", 1, atLeast(1))
        .defaultOfTopics("flush.messages")
        .doc(
            HIGH,
            "1 means that records are fsynced before they are acknowledged; 9223372036854775807"
                + " leaves them in the page cache until the operating system flushes it.");
    DECLARE
        .optionalLong("log.flush.interval.ms", NOT_NEGATIVE)
        .defaultOfTopics("flush.ms", MILLISECONDS)
        .doc(
            HIGH,
            "How long an acknowledged record may wait for its fsync, where"
                + " log.flush.interval.messages is more than 1.");
    DECLARE
        .ofInt("log.index.interval.bytes", 4096, atLeast(0))
        .defaultOfTopics("index.interval.bytes")
        .doc("The distance between two entries of an offset index.");
    DECLARE
        .ofInt("log.index.size.max.bytes", 10 * MIB, atLeast(4))
        .defaultOfTopics("segment.index.bytes")
        .doc("The size of an index at which a log rolls a new segment.");
    DECLARE
        .ofLong("log.segment.delete.delay.ms", 60_000, atLeast(0))
        .defaultOfTopics("file.delete.delay.ms")
        .doc(LOW, "How long the files of a deleted segment stay on disk.");
  }

  // Retention and compaction.
  static {
    DECLARE
        .optionalLong("log.retention.ms", RETENTION)
        .defaultOfTopics("retention.ms", MILLISECONDS)
        .doc(HIGH, "How long records are kept; -1 for ever. Overrides log.retention.minutes.");
    DECLARE
        .optionalInt("log.retention.minutes", RETENTION)
        .defaultOfTopics("retention.ms", MINUTES)
        .doc(
            HIGH,
            "How long records are kept, in minutes; -1 for ever. Overrides log.retention.hours.");
    DECLARE
        .ofInt("log.retention.hours", 168, RETENTION)
        .defaultOfTopics("retention.ms", HOURS)
        .doc(HIGH, "How long records are kept, in hours; -1 for ever.");
    DECLARE
        .ofLong("log.retention.bytes", -1, atLeast(-1))
        .nearest(given -> Math.max(given, -1))
        .defaultOfTopics("retention.bytes")
        .doc(HIGH, "How much of a partition is kept; -1 means all.");
    DECLARE
        .ofList("log.cleanup.policy", "delete", ValidList.in("delete", "compact"))
        .defaultOfTopics("cleanup.policy")
        .doc(
            "The policy for old records: delete, compact or both. delete removes them by age and"
                + " size. compact keeps the newest record of each key, and refuses records without"
                + " a key.");
    DECLARE
        .ofLong("log.cleaner.delete.retention.ms", DAY_MS, atLeast(0))
        .defaultOfTopics("delete.retention.ms")
        .doc("How long a tombstone is kept in a compacted topic.");
    DECLARE
        .ofDouble("log.cleaner.min.cleanable.ratio", 0.5, DecimalRange.between(0, 1))
        .defaultOfTopics("min.cleanable.dirty.ratio")
        .doc("How much of a partition must be uncompacted before it is compacted.");
    DECLARE
        .ofLong("log.cleaner.min.compaction.lag.ms", 0, atLeast(0))
        .defaultOfTopics("min.compaction.lag.ms")
        .doc("How old a record must be before it may be compacted away.");
    DECLARE
        .ofLong("log.cleaner.max.compaction.lag.ms", Long.MAX_VALUE, atLeast(1))
        .defaultOfTopics("max.compaction.lag.ms")
        .doc("How old a record may get before its partition must be compacted.");
  }

  static final Declarations ALL = DECLARE.build();

  private TopicDefaultSettings() {}

  private static void declareLevel(String codec, int byDefault, Validator range) {
    String name = "compression.%s.level".formatted(codec);
    DECLARE
        .ofInt(name, byDefault, range)
        .defaultOfTopics(name)
        .doc(
            LOW,
            "The level at which a leader compresses batches, where compression.type is %s."
                .formatted(codec));
  }

  /**
   * Returns the metadata records with which a new active controller makes its own
   * min.insync.replicas and unclean.leader.election.enable the cluster-wide defaults.
   */
  static List<MetadataRecord> ofCluster(NodeSettings settings, ClusterImage image) {
    Values values = settings.values();
    return ClusterDefaults.recordsAtActivation(
        image,
        values.ifGiven(MIN_INSYNC_REPLICAS).map(String::valueOf),
        values.ifGiven(UNCLEAN_ELECTIONS).map(String::valueOf));
  }
}
