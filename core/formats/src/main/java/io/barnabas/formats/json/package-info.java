/**
 * JSON as all formats read and write it.
 *
 * <p>Owns its bounds, and the rule that a number keeps all its digits. Start at {@link
 * io.barnabas.formats.json.JsonTrees} and {@link io.barnabas.formats.json.JsonOutput}.
 */
@NullMarked
package io.barnabas.formats.json;

import org.jspecify.annotations.NullMarked;
