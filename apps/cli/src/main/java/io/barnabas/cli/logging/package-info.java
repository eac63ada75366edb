/**
 * The program's loggers. Their levels can change while the program runs, and they write lines of
 * text, through slf4j-simple, or JSON. Start at {@link io.barnabas.cli.logging.NodeLoggers}.
 */
@NullMarked
package io.barnabas.cli.logging;

import org.jspecify.annotations.NullMarked;
