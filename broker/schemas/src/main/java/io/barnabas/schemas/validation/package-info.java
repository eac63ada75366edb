/**
 * Checks that produced records name a schema of their topic's subject. Start at {@link
 * io.barnabas.schemas.validation.SchemaIdCheck}.
 */
@NullMarked
package io.barnabas.schemas.validation;

import org.jspecify.annotations.NullMarked;
