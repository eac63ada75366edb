package io.barnabas.schemas.state;

import java.util.Optional;
import java.util.UUID;

/**
 * One version of a subject.
 *
 * @param isDeleted whether it is soft-deleted. Its ID still resolves then
 * @param otherFields of its record, as a JSON object; empty if it has only those that are known
 */
public record SchemaVersion(
    VersionKey key,
    int id,
    UUID guid,
    SchemaContent content,
    boolean isDeleted,
    Optional<String> otherFields) {

  public String subject() {
    return key.subject();
  }

  public int version() {
    return key.version();
  }

  public SchemaVersion asDeleted() {
    return new SchemaVersion(key, id, guid, content, true, otherFields);
  }

  SchemaVersion with(SchemaContent equal) {
    return new SchemaVersion(key, id, guid, equal, isDeleted, otherFields);
  }
}
