package io.barnabas.mirror.control;

import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Client;
import io.barnabas.world.Printable;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Audits the changes that a mirror copies from its source, under the principal Mirror:NAME. They
 * pass no request pipeline, so they are found in the metadata records of the mirror's commands.
 */
final class MirrorAudit {
  private static final int MAX_VALUE_LENGTH = 100;

  /** A change, and the API with which a client would have made it. */
  private record Entry(ApiKeys api, Change change) {}

  private final AuditLog log;
  private final Client client;

  MirrorAudit(AuditLog log, String mirror) {
    this.log = log;
    InetSocketAddress self = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    client = new Client(-1, "", self, self, new KafkaPrincipal("Mirror", mirror));
  }

  /**
   * Audits the records of one command.
   *
   * @param before the image on which the command was decided
   * @param outcome NONE if the records are committed
   */
  void record(ClusterImage before, List<MetadataRecord> records, Errors outcome) {
    Map<ApiKeys, List<Change>> byApi = new EnumMap<>(ApiKeys.class);
    for (MetadataRecord record : records) {
      entry(before, record, outcome)
          .ifPresent(
              it -> byApi.computeIfAbsent(it.api(), _ -> new ArrayList<>()).add(it.change()));
    }
    byApi.forEach((api, changes) -> log.logChanges(client, api, changes));
  }

  private static Optional<Entry> entry(ClusterImage before, MetadataRecord record, Errors outcome) {
    return switch (record) {
      case MetadataRecord.TopicCreated topic ->
          Optional.of(
              new Entry(
                  ApiKeys.CREATE_TOPICS,
                  new Change(Deed.CREATE, "topic " + topic.name(), "", outcome)));
      // The partitions of a new topic are part of its creation.
      case MetadataRecord.PartitionAdded added ->
          before
              .topicById(added.topicId())
              .map(topic ->
                  new Entry(
                      ApiKeys.CREATE_PARTITIONS,
                      new Change(
                          Deed.EXTEND,
                          "topic " + topic.name(),
                          " to %s partitions".formatted(added.partition() + 1),
                          outcome)));
      case MetadataRecord.ConfigChanged config -> Optional.of(setting(config, outcome));
      case MetadataRecord.AclAdded added ->
          Optional.of(
              new Entry(
                  ApiKeys.CREATE_ACLS,
                  new Change(Deed.CREATE, Change.acl(added.binding().toFilter()), "", outcome)));
      case MetadataRecord.AclRemoved removed ->
          Optional.ofNullable(before.security().acls().get(removed.id()))
              .map(acl ->
                  new Entry(
                      ApiKeys.DELETE_ACLS,
                      new Change(Deed.DELETE, Change.acl(acl.toFilter()), "", outcome)));
      case MetadataRecord.QuotaChanged quota -> Optional.of(quota(quota, outcome));
      default -> Optional.empty();
    };
  }

  private static Entry setting(MetadataRecord.ConfigChanged config, Errors outcome) {
    String kind = config.resource().type().name().toLowerCase(Locale.ROOT);
    String value =
        config.value().map(it -> Printable.shortened(it, MAX_VALUE_LENGTH)).orElse("(default)");
    return new Entry(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        new Change(
            Deed.CONFIGURE,
            kind + " " + Change.shortened(config.resource().name()),
            ": %s to %s".formatted(config.name(), value),
            outcome));
  }

  private static Entry quota(MetadataRecord.QuotaChanged quota, Errors outcome) {
    List<String> parts = new ArrayList<>();
    new TreeMap<>(quota.entity().entries())
        .descendingMap()
        .forEach((type, name) -> parts.add(type + " " + (name == null ? "(default)" : name)));
    String value =
        quota
            .value()
            .map(it -> " to " + BigDecimal.valueOf(it).stripTrailingZeros().toPlainString())
            .orElse(" removed");
    return new Entry(
        ApiKeys.ALTER_CLIENT_QUOTAS,
        new Change(
            Deed.CHANGE_QUOTAS, String.join(" and ", parts), ": " + quota.key() + value, outcome));
  }
}
