/**
 * Owns the registry's immutable state, and the records of {@code _schemas} in Confluent's format
 * from which it is replayed. Schemas are only text here. Start at {@link
 * io.barnabas.schemas.state.Registry}.
 */
@NullMarked
package io.barnabas.schemas.state;

import org.jspecify.annotations.NullMarked;
