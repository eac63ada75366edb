/**
 * The output for people and programs: tables, JSON, amounts with units, progress.
 *
 * <p>Owns the form of the command's output but not its content. Promises that text for people is
 * aligned and text for programs is valid JSON. Start at {@link io.barnabas.cli.text.Output}.
 */
@NullMarked
package io.barnabas.cli.text;

import org.jspecify.annotations.NullMarked;
