/**
 * The bound on users' regular expressions.
 *
 * <p>Owns the estimate of what compiling one costs. Start at {@link
 * io.barnabas.world.regex.RegexSize}.
 */
@NullMarked
package io.barnabas.world.regex;

import org.jspecify.annotations.NullMarked;
