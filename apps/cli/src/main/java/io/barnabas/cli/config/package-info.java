/**
 * The settings with which a node starts: read from a file and from the command line, and sorted for
 * the user.
 *
 * <p>Owns the messages about settings, with their line numbers. The server's settings decide which
 * values are valid. Promises to report all mistakes at once. Start at {@link
 * io.barnabas.cli.config.StartSettings}.
 */
@NullMarked
package io.barnabas.cli.config;

import org.jspecify.annotations.NullMarked;
