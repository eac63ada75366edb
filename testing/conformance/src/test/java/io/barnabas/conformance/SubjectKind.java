package io.barnabas.conformance;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Whose brokers are tested. */
enum SubjectKind {
  APACHE_KAFKA,
  BARNABAS;

  /** Those that {@code conformance.subjects} names, with commas; by default Barnabas alone. */
  static Stream<SubjectKind> wanted() {
    String named = System.getProperty("conformance.subjects", BARNABAS.name());
    return Arrays.stream(named.split(",", -1)).map(SubjectKind::valueOf);
  }

  /** Both, for tests that compare one with the other. */
  static List<SubjectKind> both() {
    return List.of(values());
  }
}
