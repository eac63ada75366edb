/**
 * The options that commands of several subjects share, command groups, and properties files. Start
 * at {@link io.barnabas.cli.options.CommandGroup}.
 */
@NullMarked
package io.barnabas.cli.options;

import org.jspecify.annotations.NullMarked;
