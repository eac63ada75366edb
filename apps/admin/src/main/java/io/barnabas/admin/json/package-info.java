/**
 * JSON for programs. Owns the rules by which records become JSON objects; Jackson writes them.
 * Start at {@link io.barnabas.admin.json.Json}.
 */
@NullMarked
package io.barnabas.admin.json;

import org.jspecify.annotations.NullMarked;
