package io.barnabas.server;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.balancer.control.BalancerDeclarations;
import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.cluster.discovery.DiscoveryFeature;
import io.barnabas.cluster.partitions.PartitionsFeature;
import io.barnabas.cluster.quorum.QuorumFeature;
import io.barnabas.cluster.telemetry.TelemetryFeature;
import io.barnabas.cluster.topics.TopicsFeature;
import io.barnabas.control.ControlDeclarations;
import io.barnabas.coordinator.CoordinatorDeclarations;
import io.barnabas.groups.GroupCoordinatorSettings;
import io.barnabas.groups.GroupDeclarations;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.mirror.control.MirrorDeclarations;
import io.barnabas.mirror.source.MirrorSettings;
import io.barnabas.net.NetworkDeclarations;
import io.barnabas.plugins.PluginJars;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.quorum.QuorumDeclarations;
import io.barnabas.records.fetch.FetchSettings;
import io.barnabas.records.fetch.RecordsDeclarations;
import io.barnabas.records.replication.ReplicationSettings;
import io.barnabas.replica.manager.ReplicaDeclarations;
import io.barnabas.schemas.OutsideSettings;
import io.barnabas.schemas.SchemaSettings;
import io.barnabas.schemas.state.SchemaDeclarations;
import io.barnabas.security.settings.SecurityDeclarations;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.server.audit.AuditFeature;
import io.barnabas.server.tasks.ServerDeclarations;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.transactions.TransactionSettings;
import io.barnabas.transactions.state.TransactionDeclarations;
import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import java.util.List;

/**
 * Lists the settings, heap shares and background tasks that the modules of a node declare. The node
 * needs these lists before it builds any feature.
 */
public final class NodeCatalog {
  /** Parses and describes the settings of a node. */
  public static final SettingCatalog SETTINGS =
      SettingCatalog.withPlugins(
          // A reference to the constructor would load its class also on a node without plug-ins.
          () -> new PluginJars(),
          // Must precede the group settings, whose checks use the bounds of share groups.
          ShareSettings.ALL,
          ConnectionSettings.ALL,
          LogSettings.ALL,
          TopicDefaultSettings.ALL,
          FetchSettings.ALL,
          ReplicationSettings.ALL,
          DiscoveryFeature.SETTINGS,
          TopicsFeature.SETTINGS,
          PartitionsFeature.SETTINGS,
          BalancerSettings.ALL,
          QuorumFeature.SETTINGS,
          TelemetryFeature.SETTINGS,
          SecuritySettings.ALL,
          GroupCoordinatorSettings.ALL,
          TransactionSettings.ALL,
          StoreSettings.ALL,
          SegmentSettings.ALL,
          MirrorSettings.ALL,
          SchemaSettings.ALL,
          OutsideSettings.ALL,
          AuditFeature.SETTINGS);

  /**
   * All heap shares, in the order of reports and of the manual. A share is reserved and reported
   * even while its feature is off.
   */
  public static final List<HeapShare> HEAP_SHARES =
      List.of(
          ControlDeclarations.PARTITIONS,
          ControlDeclarations.CONFIGS,
          ControlDeclarations.DELEGATION_TOKENS,
          SharedDeclarations.GROUPS,
          GroupDeclarations.LAG_TRENDS,
          TransactionDeclarations.TRANSACTIONS,
          QueueDeclarations.QUEUES,
          QueueDeclarations.SHARE_STATE,
          QueueDeclarations.SHARE_SUMMARIES,
          QueueDeclarations.DEAD_LETTERS,
          LogDeclarations.PRODUCERS,
          LogDeclarations.SEGMENTS,
          LogDeclarations.ACTIVE_INDEXES,
          LogDeclarations.FULL_INDEXES,
          LogDeclarations.LEADER_EPOCHS,
          LogDeclarations.TAIL_CACHE,
          LogDeclarations.COMPACTION_MAPS,
          TieringDeclarations.REMOTE_SEGMENTS,
          TieringDeclarations.REMOTE_READS,
          MirrorDeclarations.MIRRORED_OFFSETS,
          LogDeclarations.MIRRORED_BATCH,
          NetworkDeclarations.CONNECTIONS,
          NetworkDeclarations.TLS_BUFFERS,
          RecordsDeclarations.FETCH_SESSIONS,
          RecordsDeclarations.FOLLOWER_SESSIONS,
          RecordsDeclarations.STREAM_WINDOWS,
          NetworkDeclarations.PARTITION_REQUESTS,
          NetworkDeclarations.LOGIN_REQUESTS,
          NetworkDeclarations.REQUESTS,
          NetworkDeclarations.QUEUED_REQUESTS,
          NetworkDeclarations.QUEUED_WRITES,
          CoordinatorDeclarations.QUEUED_JOINS,
          NetworkDeclarations.WAITING_CLIENTS,
          NetworkDeclarations.CLIENTS,
          SharedDeclarations.CLIENT_METRICS,
          SharedDeclarations.MBEANS,
          ControlDeclarations.EVENT_LOG,
          SchemaDeclarations.STORED_SCHEMAS,
          SchemaDeclarations.SCHEMA_REQUESTS,
          SchemaDeclarations.PARSED_SCHEMAS,
          SharedDeclarations.CONSOLE);

  /** All background tasks, in the order of reports and of the manual. */
  public static final List<BackgroundTask> TASKS =
      List.of(
          LogDeclarations.RETENTION,
          LogDeclarations.CHECKPOINTS,
          LogDeclarations.COMPACTION,
          LogDeclarations.JOURNAL_FILES,
          ReplicaDeclarations.REPLICA_CHANGES,
          LogDeclarations.REPLICA_DELETIONS,
          LogDeclarations.CONSISTENCY_CHECKS,
          ReplicaDeclarations.DIRECTORY_MOVES,
          RecordsDeclarations.DIRECTORY_REPORTS,
          QuorumDeclarations.METADATA_SNAPSHOTS,
          ServerDeclarations.METADATA_NOTES,
          ControlDeclarations.CONTROLLER_REGISTRATION,
          ControlDeclarations.FENCING,
          ControlDeclarations.PREFERRED_LEADERS,
          SecurityDeclarations.TOKEN_EXPIRY,
          ControlDeclarations.FINALIZATION,
          BalancerDeclarations.BALANCER,
          CoordinatorDeclarations.COORDINATOR_LOADS,
          CoordinatorDeclarations.COORDINATOR_TIMERS,
          TransactionDeclarations.TRANSACTION_MARKERS,
          TransactionDeclarations.HANGING_TRANSACTIONS,
          QueueDeclarations.SHARE_STATE_CHANGES,
          MirrorDeclarations.MIRRORS,
          TieringDeclarations.STORE_CHECK,
          TieringDeclarations.BUCKET_OWNER,
          TieringDeclarations.REMOTE_SEGMENT_LISTS,
          TieringDeclarations.BACKUPS,
          TieringDeclarations.RESTORE,
          TieringDeclarations.SWEEP,
          TieringDeclarations.REMOTE_DELETIONS,
          SchemaDeclarations.SCHEMAS,
          NetworkDeclarations.ACCEPTING,
          NetworkDeclarations.CERTIFICATES,
          NetworkDeclarations.TOKEN_KEYS,
          NetworkDeclarations.KERBEROS_TICKETS,
          SharedDeclarations.PLUGINS,
          ServerDeclarations.HOST_LOOKUPS,
          ServerDeclarations.AUDIT_TOPIC);

  private NodeCatalog() {}
}
