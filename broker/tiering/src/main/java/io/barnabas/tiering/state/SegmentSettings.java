package io.barnabas.tiering.state;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/** The settings of uploads, of the list of remote segments, and of backups in the bucket. */
public final class SegmentSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  /**
   * The interval between checks for segments to upload or expire. It is much shorter than Kafka's
   * 30 s, because a segment that is not yet uploaded is missing from a restore, and new replicas
   * must copy it.
   */
  public static final Setting<Long> TASK_INTERVAL_MS =
      DECLARE
          .ofLong("remote.log.manager.task.interval.ms", 1_000, atLeast(1))
          .doc("How often a leader looks for segments to upload or to expire.");

  public static final Setting<Integer> COPIER_THREADS =
      DECLARE
          .ofInt("remote.log.manager.copier.thread.pool.size", 10, atLeast(1))
          .live()
          .doc("How many partitions of a node upload at once.");
  public static final Setting<Integer> PARTITIONS =
      DECLARE
          .ofInt("remote.log.metadata.topic.num.partitions", 12, atLeast(1))
          .doc("The partitions of __remote_segments, which lists the segments in the bucket.");
  public static final Setting<Integer> REPLICATION_FACTOR =
      DECLARE
          .ofInt("remote.log.metadata.topic.replication.factor", 3, between(1, Short.MAX_VALUE))
          .doc("The replicas of __remote_segments. If it is not given, 1 below three brokers.");
  public static final Setting<Integer> COMMIT_TIMEOUT_MS =
      DECLARE
          .ofInt("remote.storage.commit.timeout.ms", 2_000, between(100, 3_000))
          .doc("How long a write to __remote_segments waits for its replicas.");
  public static final Setting<Long> SWEEP_INTERVAL_MS =
      DECLARE
          .ofLong("remote.storage.sweep.interval.ms", 600_000, atLeast(100))
          .doc("How often the objects of failed uploads and of deleted records are removed.");
  public static final Setting<Long> BACKUP_INTERVAL_MS =
      DECLARE
          .ofLong("remote.storage.backup.interval.ms", 60_000, atLeast(100))
          .doc(
              "How often topics, settings, ACLs, schemas and groups' offsets are copied to the"
                  + " bucket.");
  public static final Setting<String> RESTORE_FROM =
      DECLARE
          .ofString(RestoreQuery.FROM, "")
          .live()
          .doc("Set for the cluster by restore --from-bucket while it runs. No effect in a file.");
  public static final Setting<Boolean> RESTORE_ADOPT =
      DECLARE
          .ofBoolean(RestoreQuery.ADOPT, false)
          .live()
          .doc("Set by the same command if the cluster may delete its predecessor's objects.");

  /** The declarations of all settings of this class, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build();

  /** Holds the cluster-wide settings. */
  public static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  private SegmentSettings() {}

  /** The namespace from which the cluster is being restored. */
  public static Optional<String> restoreSource(ClusterImage image) {
    return Optional.ofNullable(image.configsOf(CLUSTER).get(RESTORE_FROM.name()));
  }

  /**
   * Returns whether the requested restore is to adopt its source's objects, which lets this cluster
   * delete them.
   */
  public static boolean restoreAdopts(ClusterImage image) {
    return Boolean.parseBoolean(image.configsOf(CLUSTER).get(RESTORE_ADOPT.name()));
  }
}
