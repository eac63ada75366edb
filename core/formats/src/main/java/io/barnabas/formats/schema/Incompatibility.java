package io.barnabas.formats.schema;

import java.util.List;

/**
 * One reason why a schema cannot read another one's records.
 *
 * @param rule named as other registries name it, so that a search finds advice
 * @param path of the field or the type
 * @param problem a clause without a full stop
 * @param remedy a sentence
 */
public record Incompatibility(String rule, String path, String problem, String remedy) {
  /** The maximum number of incompatibilities that one comparison reports. */
  public static final int MAX_COUNT = 20;

  public Incompatibility {
    path = SchemaLimits.shortened(path);
    problem = SchemaLimits.shortened(problem);
    remedy = SchemaLimits.shortened(remedy);
  }

  public static List<Incompatibility> ofTypes(Schema reader, Schema writer, Direction direction) {
    return List.of(
        new Incompatibility(
            "SCHEMA_TYPE_CHANGED",
            "the top",
            "%s is %s, but %s is %s"
                .formatted(direction.reader(), reader.type(), direction.writer(), writer.type()),
            "Use a new subject, or set this one's compatibility level to NONE."));
  }

  public static List<Incompatibility> tooComplex() {
    return List.of(
        new Incompatibility(
            "TOO_COMPLEX",
            "the top",
            "the versions are too large or too deeply nested to be compared",
            "Simplify the schema, or set the subject's compatibility level to NONE."));
  }

  public String message() {
    return "%s at %s: %s. %s".formatted(rule, path, problem, remedy);
  }
}
