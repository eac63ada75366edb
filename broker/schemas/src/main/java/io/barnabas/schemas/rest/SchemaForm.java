package io.barnabas.schemas.rest;

import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.schemas.state.Reference;
import io.barnabas.schemas.state.SchemaContent;
import java.util.Comparator;
import java.util.List;

/**
 * The canonical forms in which schemas are compared, so that different spellings of one schema are
 * equal.
 */
enum SchemaForm {
  NORMALIZED,
  /**
   * The normalized form, which additionally ignores the differences that generated code introduces.
   * See {@link Schema#lookUpForm}.
   */
  GENERATED;

  SchemaContent of(SchemaContent content, Schema parsed) {
    List<Reference> sorted =
        content.references().stream().sorted(Comparator.comparing(Reference::name)).toList();
    return switch (this) {
      case NORMALIZED -> content.with(SchemaParser.rejectIfInvalid(parsed::normalized), sorted);
      case GENERATED ->
          content.with(
              SchemaParser.rejectIfInvalid(parsed::lookUpForm),
              content.type() == SchemaType.AVRO ? List.of() : sorted);
    };
  }
}
