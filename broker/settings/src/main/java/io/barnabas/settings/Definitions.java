package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;
import static org.apache.kafka.common.config.ConfigDef.ValidString.in;

import io.barnabas.log.settings.JournalOptions;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** The settings of a node: names, types, defaults, bounds and meanings. */
public final class Definitions {
  private static final long HOUR_MS = 3_600_000;
  private static final int MIB = 1024 * 1024;

  /** The default memory for all requests together. */
  static final long DEFAULT_QUEUED_BYTES = 256L * MIB;

  private static final ConfigDef ALL = define();

  private Definitions() {}

  /** The memory of all requests together, in bytes. The default grows with the largest request. */
  static long queuedBytes(Values values) {
    long bytes = values.number("queued.max.request.bytes");
    return bytes == -1 || bytes == DEFAULT_QUEUED_BYTES
        ? Math.max(DEFAULT_QUEUED_BYTES, values.integer("socket.request.max.bytes"))
        : bytes;
  }

  /** All definitions. Callers must not add to them. */
  public static ConfigDef all() {
    return ALL;
  }

  private static ConfigDef define() {
    ConfigDef definitions = new ConfigDef();
    node(definitions);
    ClusterDefinitions.define(definitions);
    TlsDefinitions.define(definitions);
    SaslDefinitions.define(definitions);
    TokenDefinitions.define(definitions);
    AccessDefinitions.define(definitions);
    ConnectionDefinitions.define(definitions);
    ConsoleDefinitions.define(definitions);
    newTopics(definitions);
    GroupDefinitions.define(definitions);
    TransactionDefinitions.define(definitions);
    topicDefaults(definitions);
    files(definitions);
    retention(definitions);
    CleanerDefinitions.define(definitions);
    timestamps(definitions);
    logs(definitions);
    return definitions;
  }

  private static void node(ConfigDef d) {
    d.define(
        ConfigProviders.NAMES,
        LIST,
        "",
        LOW,
        "The names of providers, which supply values from files or the environment. With"
            + " config.providers=file and"
            + " config.providers.file.class="
            + "org.apache.kafka.common.config.provider.FileConfigProvider,"
            + " ${file:/run/secrets.properties:admin} stands for the value admin in that file."
            + " DirectoryConfigProvider takes a whole file, EnvVarConfigProvider a variable of"
            + " the environment.");
    d.define("node.id", INT, 1, atLeast(0), HIGH, "The number of this node.");
    d.define(
        "cluster.id",
        STRING,
        "",
        HIGH,
        "The cluster that this node belongs to. Empty means the cluster of its data"
            + " directory, or a new cluster if the directory is empty.");
    d.define(
        "broker.rack", STRING, "", MEDIUM, "The rack of this node; empty if that does not matter.");
    d.define(
        "listeners",
        LIST,
        "PLAINTEXT://127.0.0.1:9092",
        HIGH,
        "Where the node listens, as NAME://host:port. No host means all addresses, port 0 any free"
            + " port.");
    d.define(
        "advertised.listeners",
        LIST,
        "",
        HIGH,
        "Where clients are told to connect, for each name in listeners. Empty means as listeners.");
    d.define(
        "listener.security.protocol.map",
        STRING,
        "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,"
            + "CONTROLLER:PLAINTEXT",
        LOW,
        "The security protocol of each listener name, as NAME:PROTOCOL. The protocols are"
            + " PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL. The last two have a login by SASL.");
    d.define(
        "log.dirs",
        LIST,
        "./data",
        HIGH,
        "The data directories, one for each disk. A new partition goes into the directory"
            + " with the fewest partitions. A directory that fails takes only its own"
            + " partitions offline.");
    d.define(
        "cordoned.log.dirs",
        LIST,
        "",
        MEDIUM,
        "The data directories of log.dirs that take no new partitions; * means all. Their"
            + " partitions stay, and can be moved away.");
    d.define(
        "metadata.log.dir",
        STRING,
        "",
        HIGH,
        "The directory of the cluster metadata. The node cannot run without it. Empty"
            + " means the first of log.dirs.");
  }

  private static void newTopics(ConfigDef d) {
    d.define(
        "num.partitions",
        INT,
        1,
        atLeast(1),
        MEDIUM,
        "Partitions of a topic made without a count.");
    d.define(
        "default.replication.factor",
        INT,
        1,
        between(1, Short.MAX_VALUE),
        MEDIUM,
        "Replicas of a topic made without a count. If it is not given, 3 in a cluster of three"
            + " brokers or more.");
    d.define(
        "auto.create.topics.enable",
        BOOLEAN,
        true,
        MEDIUM,
        "Create a missing topic when a client asks for it.");
  }

  private static ConfigDef.Validator positive() {
    return orNone(1);
  }

  private static ConfigDef.Validator notNegative() {
    return orNone(0);
  }

  /** A lower bound for a setting that may be null. The library's ranges refuse null. */
  private static ConfigDef.Validator orNone(long least) {
    return ConfigDef.LambdaValidator.with(
        (name, value) -> {
          if (value instanceof Number number && number.longValue() < least) {
            throw new ConfigException(name, value, "Value must be at least " + least);
          }
        },
        () -> "[%s,...]".formatted(least));
  }

  /** Any negative number is no limit, as in Kafka; 0 would delete everything. */
  private static ConfigDef.Validator positiveOrUnlimited() {
    return ConfigDef.LambdaValidator.with(
        (name, value) -> {
          if (value instanceof Number number && number.longValue() == 0) {
            throw new ConfigException(name, value, "Value must be -1 or at least 1");
          }
        },
        () -> "-1 or [1,...]");
  }

  private static void topicDefaults(ConfigDef d) {
    d.define(
        "min.insync.replicas",
        INT,
        1,
        atLeast(1),
        HIGH,
        "How many replicas must have a record before it is acknowledged to a producer"
            + " with acks=all. In a cluster of several nodes it is a setting of the whole"
            + " cluster. A new cluster takes the active controller's value. If that is not"
            + " given, the value becomes 2 once there are three brokers.");
    d.define(
        "unclean.leader.election.enable",
        BOOLEAN,
        false,
        HIGH,
        "Whether a replica that may lack acknowledged records can lead if no other"
            + " replica is left. Those records are lost then. A setting of the whole cluster,"
            + " like min.insync.replicas; a topic may have its own.");
    d.define("message.max.bytes", INT, MIB + 12, atLeast(0), HIGH, "The largest batch of records.");
    d.define(
        "max.decompressed.message.bytes",
        INT,
        100 * MIB,
        atLeast(1),
        MEDIUM,
        "The largest size of a compressed batch after unpacking. A larger batch is refused.");
    d.define(
        "compression.type",
        STRING,
        "producer",
        in("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
        MEDIUM,
        "How records are compressed on disk; producer: as the producer sent them.");
  }

  private static void files(ConfigDef d) {
    d.define(
        "log.segment.bytes",
        INT,
        1024 * MIB,
        atLeast(MIB),
        HIGH,
        "The size at which a partition's log begins a new file.");
    d.define(
        "log.flush.interval.messages",
        LONG,
        1L,
        atLeast(1),
        HIGH,
        "1 means that acknowledged records are on disk; 9223372036854775807 leaves it to the"
            + " operating system when they get there.");
    d.define(
        "log.flush.interval.ms",
        LONG,
        null,
        notNegative(),
        HIGH,
        "How long a record may be acknowledged and not yet on disk, where"
            + " log.flush.interval.messages is more than 1.");
    d.define(
        "log.index.interval.bytes",
        INT,
        4096,
        atLeast(0),
        MEDIUM,
        "The distance between two entries of an offset index.");
    d.define(
        "log.index.size.max.bytes",
        INT,
        10 * MIB,
        atLeast(4),
        MEDIUM,
        "The size of an index at which a partition's log begins a new file.");
    d.define(
        "log.segment.delete.delay.ms",
        LONG,
        60_000L,
        atLeast(0),
        LOW,
        "How long files stay on disk after they were deleted.");
  }

  private static void retention(ConfigDef d) {
    d.define(
        "log.roll.hours",
        INT,
        168,
        atLeast(1),
        MEDIUM,
        "The age at which a partition's log begins a new file, in hours.");
    d.define(
        "log.roll.ms",
        LONG,
        null,
        positive(),
        MEDIUM,
        "The age at which a partition's log begins a new file, in milliseconds. Goes before"
            + " log.roll.hours.");
    d.define(
        "log.roll.jitter.hours",
        INT,
        0,
        atLeast(0),
        MEDIUM,
        "How many hours earlier than log.roll.hours a partition's log may begin a new file,"
            + " so that not all partitions do it at once.");
    d.define(
        "log.roll.jitter.ms",
        LONG,
        null,
        notNegative(),
        MEDIUM,
        "How many milliseconds earlier than log.roll.ms a partition's log may begin a new"
            + " file. Goes before log.roll.jitter.hours.");
    d.define(
        "log.retention.hours",
        INT,
        168,
        positiveOrUnlimited(),
        HIGH,
        "How long records are kept, in hours; -1 for ever.");
    d.define(
        "log.retention.minutes",
        INT,
        null,
        positiveOrUnlimited(),
        HIGH,
        "How long records are kept, in minutes; -1 for ever. Goes before log.retention.hours.");
    d.define(
        "log.retention.ms",
        LONG,
        null,
        positiveOrUnlimited(),
        HIGH,
        "How long records are kept, in milliseconds; -1 for ever. Goes before"
            + " log.retention.minutes.");
    d.define(
        "log.retention.bytes",
        LONG,
        -1L,
        atLeast(-1),
        HIGH,
        "How much of a partition is kept; -1 means all.");
    d.define(
        "log.cleanup.policy",
        LIST,
        "delete",
        ConfigDef.ValidList.in("delete", "compact"),
        MEDIUM,
        "The policy for old records: delete, compact or both. delete removes them by age and size."
            + " compact keeps the newest record of each key, and refuses records without a key.");
  }

  private static void timestamps(ConfigDef d) {
    d.define(
        "log.message.timestamp.type",
        STRING,
        "CreateTime",
        in("CreateTime", "LogAppendTime"),
        MEDIUM,
        "The source of a record's timestamp: the producer or the broker.");
    d.define(
        "log.message.timestamp.before.max.ms",
        LONG,
        Long.MAX_VALUE,
        atLeast(0),
        MEDIUM,
        "How far a producer's timestamp may lie in the past.");
    d.define(
        "log.message.timestamp.after.max.ms",
        LONG,
        HOUR_MS,
        atLeast(0),
        MEDIUM,
        "How far a producer's timestamp may lie in the future.");
  }

  private static void logs(ConfigDef d) {
    d.define(
        "log.retention.check.interval.ms",
        LONG,
        300_000L,
        atLeast(1),
        MEDIUM,
        "The pause between two searches for old records.");
    d.define(
        "log.flush.offset.checkpoint.interval.ms",
        LONG,
        60_000L,
        atLeast(1),
        LOW,
        "The pause between two checkpoints of how far the logs are on disk.");
    d.define(
        "replica.high.watermark.checkpoint.interval.ms",
        LONG,
        5_000L,
        atLeast(1),
        HIGH,
        "The pause between two checkpoints of how far the logs are replicated.");
    d.define(
        "log.scrub.bytes.per.second",
        INT,
        4 << 20,
        atLeast(0),
        LOW,
        "How fast the node compares all stored records with their checksums. It does so"
            + " after a start and once a week, to find damage while good copies exist. 0"
            + " switches the check off.");
    d.define(
        "log.journal.max.bytes",
        INT,
        JournalOptions.DEFAULT_BYTES,
        atLeast(0),
        LOW,
        "How large the journal of a data directory may get. Records are acknowledged once they are"
            + " in it, and forced in their partitions' own files later. With 0 there is none, and"
            + " each acknowledgement waits for the partition's own file, which is slower.");
    d.define(
        "producer.id.expiration.ms",
        INT,
        86_400_000,
        atLeast(1),
        LOW,
        "How long a producer that writes nothing is remembered.");
  }
}
