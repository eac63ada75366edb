/** Measures of tiered storage: what it costs producers, and the memory of its segments. */
@NullMarked
package io.barnabas.bench.tiering;

import org.jspecify.annotations.NullMarked;
