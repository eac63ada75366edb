/**
 * What all formats have in common.
 *
 * <p>Owns the contract of a parsed schema, its limits and its failures, and uses no format's
 * library. Start at {@link io.barnabas.formats.schema.Schema}.
 */
@NullMarked
package io.barnabas.formats.schema;

import org.jspecify.annotations.NullMarked;
