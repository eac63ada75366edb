package io.barnabas.admin.config;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.clients.ClientView;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.QuotaChanged;
import io.barnabas.metadata.security.AppliedQuota;
import io.barnabas.metadata.security.HostPatterns;
import io.barnabas.reports.clients.ClientKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * The connected clients whose limits a change of quotas would change.
 *
 * @param limits the first of them, the busiest client first
 * @param total the number of all such limits
 */
public record QuotaEffect(List<Limit> limits, int total) {
  private static final int MAX_LIMITS = 50;

  /**
   * The value of one quota for one client, before and after a change. A quota applies on each node,
   * and an empty value means no limit.
   *
   * @param used the client's rate over all nodes; only for rates in bytes
   */
  public record Limit(
      ClientKey client,
      String quota,
      Optional<Double> before,
      Optional<Double> after,
      OptionalDouble used) {}

  /**
   * Previews which connected clients a change of quotas would affect. The controller validates the
   * change, but nothing is changed.
   */
  public static QuotaEffect of(
      Admin admin, ClientQuotaAlteration change, List<ClientView> clients) {
    AlterClientQuotasOptions dry = new AlterClientQuotasOptions().validateOnly(true);
    Blocking.await(admin.alterClientQuotas(List.of(change), dry).all());
    return of(
        Blocking.await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()),
        change,
        clients);
  }

  static QuotaEffect of(
      Map<ClientQuotaEntity, Map<String, Double>> quotas,
      ClientQuotaAlteration change,
      List<ClientView> clients) {
    List<MetadataRecord> records = new ArrayList<>();
    quotas.forEach((entity, values) ->
        values.forEach(
            (name, value) -> records.add(new QuotaChanged(entity, name, Optional.of(value)))));
    ClusterImage before = ClusterImage.empty("").apply(records);
    ClusterImage after =
        before.apply(
            change.ops().stream()
                .<MetadataRecord>map(op ->
                    new QuotaChanged(change.entity(), op.key(), Optional.ofNullable(op.value())))
                .toList());
    List<Limit> changed =
        clients.stream()
            .filter(client -> client.connections() > 0)
            .flatMap(client ->
                change.ops().stream()
                    .map(op ->
                        new Limit(
                            client.key(),
                            op.key(),
                            find(before, op.key(), client.key()),
                            find(after, op.key(), client.key()),
                            used(op.key(), client))))
            .filter(limit -> !limit.before().equals(limit.after()))
            .toList();
    return new QuotaEffect(changed.stream().limit(MAX_LIMITS).toList(), changed.size());
  }

  private static Optional<Double> find(ClusterImage image, String quota, ClientKey client) {
    if (quota.equals("connection_creation_rate")) {
      Map<Optional<String>, Double> byAddress = new HashMap<>();
      image
          .security()
          .quotas()
          .forEach((entity, values) -> {
            Double rate = values.get(quota);
            if (rate != null) {
              Optional<String> ip = Optional.ofNullable(entity.entries().get(ClientQuotaEntity.IP));
              byAddress.put(ip.map(it -> HostPatterns.canonical(it).orElse(it)), rate);
            }
          });
      return Optional.ofNullable(
          byAddress.getOrDefault(Optional.of(client.host()), byAddress.get(Optional.empty())));
    }
    String user = client.principal().substring(client.principal().indexOf(':') + 1);
    return AppliedQuota.find(image.security(), quota, user, client.clientId())
        .map(AppliedQuota::value);
  }

  private static OptionalDouble used(String quota, ClientView client) {
    return switch (quota) {
      case "producer_byte_rate" -> OptionalDouble.of(client.rates().bytesInPerSecond());
      case "consumer_byte_rate" -> OptionalDouble.of(client.rates().bytesOutPerSecond());
      default -> OptionalDouble.empty();
    };
  }
}
