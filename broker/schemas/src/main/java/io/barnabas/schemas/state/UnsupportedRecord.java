package io.barnabas.schemas.state;

import java.util.Optional;

/**
 * A record of {@code _schemas} that is not served, or not all of it.
 *
 * @param key as the record spells it
 * @param subject empty if the key names none, or is malformed
 * @param reason one or more sentences for the operator
 * @param isSkipped whether none of the record is served
 * @param id the ID that a skipped schema has. Records in other topics may name it
 */
public record UnsupportedRecord(
    long offset,
    String key,
    Optional<String> subject,
    String reason,
    boolean isSkipped,
    Optional<SchemaId> id) {}
