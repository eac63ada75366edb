package io.barnabas.admin.schemas;

import io.barnabas.formats.schema.SchemaType;
import java.util.List;
import java.util.Optional;

/**
 * One version of a subject.
 *
 * @param schema as it is stored
 */
public record SubjectVersion(
    String subject,
    int version,
    int id,
    SchemaType type,
    List<SchemaText.Reference> references,
    String schema) {

  public SchemaText text() {
    return new SchemaText(schema, Optional.of(type), references);
  }
}
