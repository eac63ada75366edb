package io.barnabas.schemas.rest;

import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Schema;
import io.barnabas.schemas.state.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The compatibility levels. */
enum Level {
  NONE,
  BACKWARD,
  BACKWARD_TRANSITIVE,
  FORWARD,
  FORWARD_TRANSITIVE,
  FULL,
  FULL_TRANSITIVE;

  static final Level DEFAULT = BACKWARD;

  static Level of(Config config) {
    return config.level().map(Level::named).orElse(DEFAULT);
  }

  static Level named(String name) {
    return Stream.of(values())
        .filter(each -> each.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() ->
            ErrorCode.INVALID_COMPATIBILITY.because(
                "The compatibility level '%s' is none of %s.", name, List.of(values())));
  }

  /** How many of a subject's newest versions a new one is compared with. */
  long versionsToCompare() {
    return this == NONE ? 0 : name().endsWith("_TRANSITIVE") ? Long.MAX_VALUE : 1;
  }

  List<Incompatibility> problems(Schema added, Schema earlier) {
    List<Incompatibility> problems = new ArrayList<>();
    if (!name().startsWith("FORWARD")) {
      problems.addAll(added.problemsReading(earlier, Direction.BACKWARD));
    }
    if (!name().startsWith("BACKWARD")) {
      problems.addAll(earlier.problemsReading(added, Direction.FORWARD));
    }
    return problems;
  }
}
