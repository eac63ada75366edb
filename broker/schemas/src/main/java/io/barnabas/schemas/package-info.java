/**
 * Owns the schema registry. Each broker replays {@code _schemas} and serves reads from its own
 * copy, and the topic's leader decides the changes. Start at {@link
 * io.barnabas.schemas.SchemasFeature}.
 */
@NullMarked
package io.barnabas.schemas;

import org.jspecify.annotations.NullMarked;
