package io.barnabas.schemas.state;

import java.util.Optional;
import java.util.UUID;

/**
 * One version of a subject.
 *
 * @param isGuidStored whether its record has the GUID. Confluent's have none, and must not get one
 *     when they are rewritten, because earlier releases compute another GUID for some of them
 * @param isDeleted whether it is soft-deleted. Its ID still resolves then
 * @param otherFields of its record, as a JSON object; empty if it has only those that are known
 */
public record SchemaVersion(
    VersionKey key,
    int id,
    UUID guid,
    boolean isGuidStored,
    SchemaContent content,
    boolean isDeleted,
    Optional<String> otherFields) {

  public String subject() {
    return key.subject();
  }

  public int version() {
    return key.version();
  }

  public String context() {
    return key.context();
  }

  public SchemaId schemaId() {
    return new SchemaId(id, context());
  }

  public SchemaVersion asDeleted() {
    return new SchemaVersion(key, id, guid, isGuidStored, content, true, otherFields);
  }

  SchemaVersion with(SchemaContent equal) {
    return new SchemaVersion(key, id, guid, isGuidStored, equal, isDeleted, otherFields);
  }
}
