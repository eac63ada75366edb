package io.barnabas.schemas.rest;

import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.schemas.state.Reference;
import io.barnabas.schemas.state.SchemaContent;
import java.util.Comparator;
import java.util.List;

/** The forms in which two spellings of one schema are equal. */
enum SchemaForm {
  NORMALIZED,
  /** Also evens out what generated code changes: see {@link Schema#lookUpForm}. */
  GENERATED;

  SchemaContent of(SchemaContent content, Schema parsed) {
    List<Reference> sorted =
        content.references().stream().sorted(Comparator.comparing(Reference::name)).toList();
    return switch (this) {
      case NORMALIZED -> content.with(SchemaParser.valid(parsed::normalized), sorted);
      case GENERATED ->
          content.with(
              SchemaParser.valid(parsed::lookUpForm),
              content.type() == SchemaType.AVRO ? List.of() : sorted);
    };
  }
}
