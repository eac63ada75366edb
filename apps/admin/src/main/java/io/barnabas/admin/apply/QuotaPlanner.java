package io.barnabas.admin.apply;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.apply.Step.Planned;
import io.barnabas.admin.config.Quotas;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.declared.Declaration.Quota;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.declared.Value;
import io.barnabas.admin.units.SettingUnits;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/** Plans the changes that give each declared entity exactly its declared quotas. */
final class QuotaPlanner {
  private record Difference(Quota quota, List<Op> operations, List<String> details) {}

  private final Draft draft;
  private final Declaration declaration;

  QuotaPlanner(Draft draft) {
    this.draft = draft;
    declaration = draft.declaration();
  }

  void plan() {
    if (!declaration.quotas().isEmpty() || declaration.owns().hasAny(Section.USERS)) {
      Value place =
          declaration.quotas().stream()
              .map(Quota::place)
              .findFirst()
              .orElse(declaration.placeOf("owns"));
      draft.check(place, this::planAll);
    }
  }

  private void planAll() {
    draft.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    Map<ClientQuotaEntity, Map<String, Double>> live =
        Blocking.await(draft.admin().describeClientQuotas(ClientQuotaFilter.all()).entities());
    List<Difference> differences =
        Stream.concat(declaration.quotas().stream(), findRemoved(live.keySet()).stream())
            .map(quota -> compare(quota, live.getOrDefault(quota.entity(), Map.of())))
            .filter(it -> !it.details().isEmpty())
            .toList();
    if (differences.isEmpty()) {
      return;
    }
    List<String> unvalidated = draft.validateOnCluster(AclOperation.ALTER_CONFIGS);
    if (unvalidated.isEmpty()) {
      draft.batches().forEach("Validating quotas", differences, this::validate);
    }
    for (Action action : List.of(Action.SET_QUOTAS, Action.REMOVE_QUOTAS)) {
      draft.addAll(
          differences.stream()
              .filter(it -> it.quota().limits().isEmpty() == (action == Action.REMOVE_QUOTAS))
              .map(it -> {
                String name = Quotas.text(it.quota().entity());
                return Planned.of(Change.of(action, name, it.details(), unvalidated), "", it);
              })
              .toList(),
          _ -> 1,
          batch -> send(batch, false));
    }
  }

  /** Returns the undeclared entities that lose their quotas: those of absent users, and drift. */
  private List<Quota> findRemoved(Set<ClientQuotaEntity> live) {
    Map<String, Value> absent = new HashMap<>();
    declaration.users().stream()
        .filter(User::isAbsent)
        .forEach(user -> absent.put(user.name(), user.place()));
    Set<ClientQuotaEntity> undeclared = new HashSet<>(live);
    declaration.quotas().forEach(quota -> undeclared.remove(quota.entity()));
    List<Quota> removed = new ArrayList<>();
    for (var entity : undeclared.stream().sorted(Comparator.comparing(Quotas::text)).toList()) {
      Optional<String> user = Names.userOf(entity);
      Optional<Value> place = user.map(absent::get);
      String name = Quotas.text(entity);
      String sentence = "The quotas of %s are not in the file.".formatted(name);
      if (place.isPresent()
          || (user.filter(it -> declaration.owns().has(Section.USERS, it)).isPresent()
              && draft.prunes(Drift.Kind.QUOTA, name, sentence))) {
        removed.add(new Quota(place.orElseGet(() -> draft.placeOfPruned(name)), entity, Map.of()));
      }
    }
    return removed;
  }

  private void validate(List<Difference> batch) {
    Consumer<Difference> outcomes = send(batch, true);
    for (Difference each : batch) {
      draft.check(message -> placeOf(each.quota(), message), () -> outcomes.accept(each));
    }
  }

  private Consumer<Difference> send(List<Difference> batch, boolean isTrial) {
    var results =
        draft
            .admin()
            .alterClientQuotas(
                batch.stream()
                    .map(it -> new ClientQuotaAlteration(it.quota().entity(), it.operations()))
                    .toList(),
                new AlterClientQuotasOptions().validateOnly(isTrial))
            .values();
    return each -> Blocking.await(results, each.quota().entity());
  }

  private static Value placeOf(Quota quota, String message) {
    return quota.limits().keySet().stream()
        .filter(message::contains)
        .findFirst()
        .map(quota.place().childOrSelf("limits")::childOrSelf)
        .orElse(quota.place());
  }

  private static Difference compare(Quota quota, Map<String, Double> live) {
    Set<String> names = new TreeSet<>(live.keySet());
    names.addAll(quota.limits().keySet());
    List<Op> operations = new ArrayList<>();
    List<String> details = new ArrayList<>();
    for (String name : names) {
      Double after = quota.limits().get(name);
      if (!Objects.equals(live.get(name), after)) {
        operations.add(new Op(name, after));
        details.add(Change.difference(name, format(name, live.get(name)), format(name, after)));
      }
    }
    return new Difference(quota, operations, details);
  }

  private static String format(String name, @Nullable Double limit) {
    return limit == null
        ? "none"
        : SettingUnits.describe(
            name, BigDecimal.valueOf(limit).stripTrailingZeros().toPlainString());
  }
}
