package io.barnabas.admin.schemas;

import io.barnabas.formats.schema.SchemaType;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * One version of a subject.
 *
 * @param subject the subject that has the version, which differs from the requested one for an
 *     alias
 * @param references with their context, unless that is the default one
 * @param schema the text as it is stored
 */
public record SubjectVersion(
    String subject,
    int version,
    int id,
    SchemaType type,
    List<SchemaText.Reference> references,
    String schema,
    @Json.Inline DataContract contract) {

  public SchemaText text() {
    return new SchemaText(schema, Optional.of(type), references);
  }
}
