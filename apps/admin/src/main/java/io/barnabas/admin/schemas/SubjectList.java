package io.barnabas.admin.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.formats.schema.SchemaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A page of the subjects that the user may see.
 *
 * @param total how many match
 * @param hasRegistry false if no broker has a registry, or names one
 */
public record SubjectList(List<Row> subjects, int total, boolean hasRegistry) {
  /** A subject with its latest version. */
  public record Row(String subject, SchemaType type, int version, int id) {}

  /**
   * Reads a page of subjects, and returns an empty list instead of failing if the cluster has no
   * registry.
   */
  public static SubjectList readIfAny(Subjects registry, String contains, int from, int limit) {
    try {
      return read(registry, contains, from, limit);
    } catch (AdminException e) {
      if (RegistryClient.isRegistryAbsent(e)) {
        return new SubjectList(List.of(), 0, false);
      }
      throw e;
    }
  }

  /**
   * Reads a page of subjects, each with its latest version.
   *
   * @param contains a part of the name, matched without regard to case
   */
  public static SubjectList read(Subjects registry, String contains, int from, int limit) {
    String part = contains.toLowerCase(Locale.ROOT);
    List<String> names = new ArrayList<>();
    AtomicInteger total = new AtomicInteger();
    registry.forEachName(name -> {
      if (name.toLowerCase(Locale.ROOT).contains(part)
          && total.getAndIncrement() >= from
          && names.size() < limit) {
        names.add(name);
      }
    });
    List<Row> rows =
        names.stream()
            .flatMap(name ->
                registry
                    .latest(name)
                    .map(it -> new Row(name, it.type(), it.version(), it.id()))
                    .stream())
            .toList();
    return new SubjectList(rows, total.get(), true);
  }
}
