/**
 * Avro, Protobuf and JSON Schema, for the registry and for readable records.
 *
 * <p>Owns the parsing of schemas, their stored forms, the rules of compatibility, and the
 * conversion between records and JSON. It does no I/O. Schemas and records are users' input, so all
 * work on them is bounded. Start at {@link io.barnabas.formats.Schemas}.
 */
@NullMarked
package io.barnabas.formats;

import org.jspecify.annotations.NullMarked;
