/**
 * The commands for the schema registry.
 *
 * <p>Owns their options and their output. Start at {@link io.barnabas.cli.schemas.SchemasCommand}.
 */
@NullMarked
package io.barnabas.cli.schemas;

import org.jspecify.annotations.NullMarked;
