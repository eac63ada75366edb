package io.barnabas.admin.config;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.UserNames;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.units.Sizes;
import io.barnabas.metadata.security.HostPatterns;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of a user, a client ID or an IP address.
 *
 * @param entity the name for each entity type, the user first; null stands for the default entity
 * @param quotas the values by quota name
 */
public record Quotas(Map<String, @Nullable String> entity, Map<String, Number> quotas) {
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,19}(\\.[0-9]{1,30})?");

  /** The names of the quotas that were set or removed for an entity. */
  public record Change(Map<String, @Nullable String> entity, List<String> changed) {}

  public static List<Quotas> list(Admin admin) {
    List<Quotas> all = new ArrayList<>();
    Blocking.await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
        .forEach((entity, values) -> {
          Map<String, Number> quotas = new TreeMap<>();
          values.forEach((name, value) -> quotas.put(name, withoutZeros(value)));
          all.add(new Quotas(ordered(entity), quotas));
        });
    all.sort(Comparator.comparing(each -> text(each.entity())));
    return all;
  }

  /** Sets quotas, all or nothing. A byte rate may have a unit. */
  public static Change set(Admin admin, ClientQuotaEntity entity, Map<String, String> values) {
    return alter(admin, alteration(entity, values, List.of()));
  }

  /** Removes quotas, all or nothing. */
  public static Change unset(Admin admin, ClientQuotaEntity entity, List<String> names) {
    return alter(admin, alteration(entity, Map.of(), names));
  }

  /**
   * A change that sets some quotas and removes others. A byte rate may have a unit.
   *
   * @throws InvalidArgumentException if it sets a quota for an entity with a {@link #defect}
   */
  public static ClientQuotaAlteration alteration(
      ClientQuotaEntity entity, Map<String, String> values, List<String> removed) {
    if (!values.isEmpty()) {
      refuseDefect(entity);
    }
    List<Op> changes = new ArrayList<>();
    values.forEach((name, value) -> changes.add(new Op(name, parse(name, value))));
    removed.forEach(name -> changes.add(new Op(name, null)));
    return new ClientQuotaAlteration(entity, changes);
  }

  /** Says why a quota would not apply to the clients that an entity seems to name. */
  public static Optional<String> defect(ClientQuotaEntity entity) {
    Function<String, Optional<String>> part =
        type -> Optional.ofNullable(entity.entries().get(type));
    return part.apply(ClientQuotaEntity.USER)
        .flatMap(UserNames::defect)
        .or(() ->
            part.apply(ClientQuotaEntity.CLIENT_ID)
                .flatMap(id -> VisibleText.defect("client ID", id)))
        .or(() ->
            part.apply(ClientQuotaEntity.IP)
                .filter(ip -> HostPatterns.canonical(ip).isEmpty())
                .map("A quota's ip is one IP address such as 10.0.0.7, not '%s'."::formatted));
  }

  private static void refuseDefect(ClientQuotaEntity entity) {
    Optional<String> defect = defect(entity);
    if (defect.isPresent()) {
      throw new InvalidArgumentException(defect.get());
    }
  }

  /** Makes a change, all or nothing. Quotas of an entity with a defect can only be removed. */
  public static Change alter(Admin admin, ClientQuotaAlteration change) {
    if (change.ops().stream().anyMatch(op -> op.value() != null)) {
      refuseDefect(change.entity());
    }
    Blocking.await(admin.alterClientQuotas(List.of(change)).all());
    return new Change(ordered(change.entity()), change.ops().stream().map(Op::key).toList());
  }

  /** Formats a quota entity for display, such as "user alice, default client-id". */
  public static String text(Map<String, @Nullable String> entity) {
    List<String> parts = new ArrayList<>();
    entity.forEach((type, name) ->
        parts.add(name == null ? "default " + type : type + " " + VisibleText.show(name)));
    return String.join(", ", parts);
  }

  public static String text(ClientQuotaEntity entity) {
    return text(ordered(entity));
  }

  /** The types and names of an entity, the user first. A default has null as its name. */
  private static Map<String, @Nullable String> ordered(ClientQuotaEntity entity) {
    Map<String, @Nullable String> parts = new TreeMap<>(Comparator.reverseOrder());
    parts.putAll(entity.entries());
    return parts;
  }

  /** Parses the value of a quota. A byte rate may have a unit. */
  public static double parse(String name, String value) {
    if (NUMBER.matcher(value).matches()) {
      return Double.parseDouble(value);
    }
    if (name.endsWith("_byte_rate")) {
      return (double) Sizes.parseRate(value);
    }
    throw new InvalidArgumentException(
        ("The value of %s is not a number: '%s'."
                + " Only quotas named like *_byte_rate take a unit.")
            .formatted(name, value));
  }

  private static Number withoutZeros(double value) {
    long whole = (long) value;
    if ((double) whole == value) {
      return whole;
    }
    return value;
  }
}
