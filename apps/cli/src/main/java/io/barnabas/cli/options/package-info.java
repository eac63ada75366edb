/**
 * The parts that commands of all subjects share: {@code --help}, commands with subcommands, and
 * properties files. Start at {@link io.barnabas.cli.options.CommandGroup}.
 */
@NullMarked
package io.barnabas.cli.options;

import org.jspecify.annotations.NullMarked;
