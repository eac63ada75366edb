package io.barnabas.cluster.configs;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Lists changed client quotas for the audit. */
final class QuotaChanges implements Auditor {
  /**
   * The maximum number of quota values that one audit entry lists. It exceeds the number of quota
   * types, so valid requests are listed in full.
   */
  private static final int MAX_QUOTAS = 10;

  @Override
  public boolean covers(ApiMessage request, Call call) {
    return !((AlterClientQuotasRequestData) request).validateOnly();
  }

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return quotas((AlterClientQuotasRequestData) request, (AlterClientQuotasResponseData) response);
  }

  private static Stream<Change> quotas(
      AlterClientQuotasRequestData request, AlterClientQuotasResponseData response) {
    Map<Set<String>, List<OpData>> asked = new HashMap<>();
    for (var entry : request.entries()) {
      asked.putIfAbsent(
          entry.entity().stream()
              .map(part -> formatEntityPart(part.entityType(), part.entityName()))
              .collect(Collectors.toSet()),
          entry.ops());
    }
    return response.entries().stream()
        .map(each -> {
          List<String> parts =
              each.entity().stream()
                  .map(part -> formatEntityPart(part.entityType(), part.entityName()))
                  .toList();
          return new Change(
              Deed.CHANGE_QUOTAS,
              String.join(" and ", parts),
              formatQuotas(asked.getOrDefault(Set.copyOf(parts), List.of())),
              Errors.forCode(each.errorCode()));
        });
  }

  private static String formatQuotas(List<OpData> ops) {
    return ops.isEmpty()
        ? ""
        : ops.stream()
            .limit(MAX_QUOTAS)
            .map(op ->
                Change.shortened(op.key()) + (op.remove() ? " removed" : " to " + formatValue(op)))
            .collect(Collectors.joining(", ", ": ", ""));
  }

  private static String formatValue(OpData op) {
    long whole = (long) op.value();
    return (double) whole == op.value() ? Long.toString(whole) : Double.toString(op.value());
  }

  /**
   * Formats one component of a quota entity for the audit log, such as "user alice". A null name
   * stands for the default entity.
   */
  private static String formatEntityPart(String type, @Nullable String name) {
    return "%s %s".formatted(type, name == null ? "(default)" : name);
  }
}
