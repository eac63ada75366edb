/** Measures the schema registry, and the check of produced records. */
@NullMarked
package io.barnabas.bench.schemas;

import org.jspecify.annotations.NullMarked;
