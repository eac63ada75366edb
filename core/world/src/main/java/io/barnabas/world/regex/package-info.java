/**
 * Bounds the regular expressions that users supply. {@link io.barnabas.world.regex.RegexSize}
 * estimates the size of the compiled program, so that an expression that is too large can be
 * refused before it is compiled.
 */
@NullMarked
package io.barnabas.world.regex;

import org.jspecify.annotations.NullMarked;
