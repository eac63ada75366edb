/**
 * The program's loggers. Their levels can change while the program runs, and slf4j-simple writes
 * the lines. Start at {@link io.barnabas.cli.logging.NodeLoggers}.
 */
@NullMarked
package io.barnabas.cli.logging;

import org.jspecify.annotations.NullMarked;
