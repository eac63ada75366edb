package io.barnabas.admin.apply;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.config.Quotas;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.declared.Declaration.Quota;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.declared.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/** Plans the changes that give each declared entity exactly its declared quotas. */
final class QuotaPlanner {
  private final Draft draft;
  private final Declaration declaration;

  QuotaPlanner(Draft draft) {
    this.draft = draft;
    declaration = draft.declaration();
  }

  void plan() {
    if (!declaration.quotas().isEmpty()) {
      draft.check(declaration.quotas().getFirst().place(), this::planAll);
    }
  }

  private void planAll() {
    draft.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    Map<ClientQuotaEntity, Map<String, Double>> live =
        Blocking.await(draft.admin().describeClientQuotas(ClientQuotaFilter.all()).entities());
    List<Quota> wanted = new ArrayList<>(declaration.quotas());
    // An absent user also loses the quotas that it has for single client IDs.
    Map<String, Value> absent = new HashMap<>();
    declaration.users().stream()
        .filter(User::isAbsent)
        .forEach(user -> user.userName().ifPresent(name -> absent.put(name, user.place())));
    for (var entity : live.keySet().stream().sorted(Comparator.comparing(Quotas::text)).toList()) {
      Value place = absent.get(entity.entries().get(ClientQuotaEntity.USER));
      if (place != null && entity.entries().size() > 1) {
        wanted.add(new Quota(place, entity, Map.of()));
      }
    }
    for (Quota quota : wanted) {
      draft.check(
          message -> placeOf(quota, message),
          () -> plan(quota, live.getOrDefault(quota.entity(), Map.of())));
    }
  }

  private static Value placeOf(Quota quota, String message) {
    return quota.limits().keySet().stream()
        .filter(message::contains)
        .findFirst()
        .map(quota.place().childOrSelf("limits")::childOrSelf)
        .orElse(quota.place());
  }

  private void plan(Quota quota, Map<String, Double> live) {
    Set<String> names = new TreeSet<>(live.keySet());
    names.addAll(quota.limits().keySet());
    List<Op> operations = new ArrayList<>();
    List<String> details = new ArrayList<>();
    for (String name : names) {
      Double after = quota.limits().get(name);
      if (!Objects.equals(live.get(name), after)) {
        operations.add(new Op(name, after));
        details.add(Change.difference(name, format(live.get(name)), format(after)));
      }
    }
    if (operations.isEmpty()) {
      return;
    }
    ClientQuotaAlteration alteration = new ClientQuotaAlteration(quota.entity(), operations);
    AlterClientQuotasOptions trial = new AlterClientQuotasOptions().validateOnly(true);
    Blocking.await(draft.admin().alterClientQuotas(List.of(alteration), trial).all());
    Action action = quota.limits().isEmpty() ? Action.REMOVE_QUOTAS : Action.SET_QUOTAS;
    draft.add(
        Change.of(action, Quotas.text(quota.entity()), details),
        () -> Quotas.alter(draft.admin(), alteration));
  }

  private static String format(@Nullable Double limit) {
    return limit == null ? "none" : BigDecimal.valueOf(limit).stripTrailingZeros().toPlainString();
  }
}
