/**
 * JSON Schema, from draft 4 to 2020-12.
 *
 * <p>This package resolves each {@code $ref} itself, within the schema and its references, so the
 * validator has no address to fetch. It also compares schemas, which no library does. Start at
 * {@link io.barnabas.formats.jsonschema.JsonSchema}. {@code JsonComparison} explains how
 * compatibility is proven.
 */
@NullMarked
package io.barnabas.formats.jsonschema;

import org.jspecify.annotations.NullMarked;
