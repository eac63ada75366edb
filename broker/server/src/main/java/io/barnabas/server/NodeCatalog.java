package io.barnabas.server;

import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.cluster.discovery.DiscoveryFeature;
import io.barnabas.cluster.partitions.PartitionsFeature;
import io.barnabas.cluster.quorum.QuorumFeature;
import io.barnabas.cluster.telemetry.TelemetryFeature;
import io.barnabas.cluster.topics.TopicsFeature;
import io.barnabas.groups.GroupCoordinatorSettings;
import io.barnabas.mirror.source.MirrorSettings;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.records.fetch.FetchSettings;
import io.barnabas.records.replication.ReplicationSettings;
import io.barnabas.schemas.OutsideSettings;
import io.barnabas.schemas.SchemaSettings;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.server.audit.AuditFeature;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.transactions.TransactionSettings;

/** The settings of the node's features. They are needed before any feature is built. */
public final class NodeCatalog {
  /** Parses and describes the settings of a node. */
  public static final SettingCatalog SETTINGS =
      SettingCatalog.of(
          // Before those of groups, which take in its bounds.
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

  private NodeCatalog() {}
}
