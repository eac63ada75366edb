package io.barnabas.admin.schemas;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A subject, with one of its versions.
 *
 * @param level of compatibility, the subject's own or the default
 * @param indented the shown version's schema, for people
 * @param indentedContract its metadata and rules in the same way; empty if it has none
 * @param against the version that it is compared with; empty for the first
 * @param changes from that version to the shown one
 */
public record SubjectView(
    String subject,
    String level,
    List<Integer> versions,
    SubjectVersion shown,
    String indented,
    String indentedContract,
    OptionalInt against,
    List<SchemaDiff.Line> changes) {

  /**
   * Reads a subject.
   *
   * @param version empty for the latest
   * @param against empty for the version before it
   */
  public static SubjectView read(
      Subjects registry, String subject, OptionalInt version, OptionalInt against) {
    SubjectVersion shown = registry.version(subject, version);
    List<Integer> versions = registry.versions(shown.subject());
    OptionalInt other =
        against.isPresent()
            ? against
            : versions.stream().mapToInt(it -> it).filter(it -> it < shown.version()).max();
    return new SubjectView(
        subject,
        registry.compatibilityLevel(Optional.of(shown.subject())),
        versions,
        shown,
        shown.text().indented(),
        shown.contract().indented(),
        other,
        other.isEmpty()
            ? List.of()
            : SchemaDiff.of(registry.version(shown.subject(), other), shown));
  }
}
