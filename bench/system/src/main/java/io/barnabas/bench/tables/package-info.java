/**
 * Writes the pages that have figures, from the templates in {@code bench/pages} and the results of
 * one commit. Start with {@link io.barnabas.bench.tables.Tables}.
 */
@NullMarked
package io.barnabas.bench.tables;

import org.jspecify.annotations.NullMarked;
