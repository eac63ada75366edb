package io.barnabas.console.api;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.changes.AccessEffects;
import io.barnabas.admin.config.QuotaEffect;
import io.barnabas.admin.config.Quotas;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * The API endpoints that list, preview and change the quotas of users, client IDs and addresses.
 */
final class QuotaEndpoints {
  private QuotaEndpoints() {}

  /**
   * One part of an entity.
   *
   * @param type user, client-id or ip
   * @param name empty for the default
   */
  record EntityPart(String type, Optional<String> name) {}

  /**
   * The quotas of one entity. The values are strings, so that large numbers stay exact in
   * JavaScript.
   */
  record EntityQuotas(List<EntityPart> entity, Map<String, String> quotas) {
    static EntityQuotas of(Quotas quotas) {
      List<EntityPart> parts = new ArrayList<>();
      quotas
          .entity()
          .forEach((type, name) -> parts.add(new EntityPart(type, Optional.ofNullable(name))));
      Map<String, String> values = new TreeMap<>();
      quotas.quotas().forEach((name, value) -> values.put(name, value.toString()));
      return new EntityQuotas(parts, values);
    }
  }

  record QuotaSearch(Optional<String> search) {}

  record QuotaList(List<EntityQuotas> entities, int total) {}

  record QuotaChange(
      List<EntityPart> entity,
      Map<String, String> set,
      List<String> remove,
      Optional<String> state) {
    ClientQuotaAlteration alteration() {
      Map<String, @Nullable String> parts = new HashMap<>();
      entity.forEach(part -> parts.put(part.type(), part.name().orElse(null)));
      if (parts.isEmpty() || parts.size() < entity.size()) {
        throw new InvalidArgumentException("Name a user, a client-id, one of each, or an ip.");
      }
      if (set.isEmpty() && remove.isEmpty()) {
        throw new InvalidArgumentException("Name a quota to set or to remove.");
      }
      return Quotas.alteration(new ClientQuotaEntity(parts), set, remove);
    }
  }

  record ShownQuotaEffect(@Json.Inline QuotaEffect preview, String state) {}

  record ChangedQuotas(List<String> changed) {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/quotas",
            "The quotas of the entities whose names contain a text.",
            QuotaSearch.class,
            QuotaList.class,
            QuotaEndpoints::list),
        Endpoint.post(
            "/quotas/effect",
            "Validates a change of quotas, and lists the clients whose limits it would change.",
            QuotaChange.class,
            ShownQuotaEffect.class,
            (caller, input) -> {
              QuotaEffect preview = preview(caller, input);
              return new ShownQuotaEffect(preview, AccessEffects.of(preview).state());
            }),
        Endpoint.put(
            "/quotas",
            "Sets and removes quotas of one entity, all or nothing. A part without a name is the"
                + " default. Byte rates may have a unit, as in 10MiB.",
            QuotaChange.class,
            ChangedQuotas.class,
            QuotaEndpoints::change));
  }

  private static QuotaEffect preview(Caller caller, QuotaChange input) {
    return QuotaEffect.of(
        caller.admin(), input.alteration(), ClientEndpoints.busiestClients(caller));
  }

  private static ChangedQuotas change(Caller caller, QuotaChange input) {
    input.state().ifPresent(it -> AccessEffects.of(preview(caller, input)).requireCoveredBy(it));
    return new ChangedQuotas(Quotas.alter(caller.admin(), input.alteration()).changed());
  }

  private static QuotaList list(Caller caller, QuotaSearch input) {
    List<EntityQuotas> all =
        Quotas.list(caller.admin()).stream()
            .filter(each -> ListFilter.matches(input.search(), Quotas.text(each.entity())))
            .map(EntityQuotas::of)
            .toList();
    return new QuotaList(Json.prefixThatFits(all, Query.MAX_REPORT_BYTES), all.size());
  }
}
