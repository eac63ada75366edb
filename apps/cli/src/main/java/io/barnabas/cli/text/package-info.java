/**
 * The output for people and programs. Owns its layout but not its content: tables, JSON lines and
 * progress. Promises to escape control characters. Start at {@link io.barnabas.cli.text.Output}.
 */
@NullMarked
package io.barnabas.cli.text;

import org.jspecify.annotations.NullMarked;
