/**
 * Options that several commands share, the base class of command groups, and the reader of
 * properties files. Start at {@link io.barnabas.cli.options.CommandGroup}.
 */
@NullMarked
package io.barnabas.cli.options;

import org.jspecify.annotations.NullMarked;
