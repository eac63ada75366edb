/**
 * Counts, sizes, durations and times as people read and write them. Start at {@link
 * io.barnabas.admin.units.Amounts}.
 */
@NullMarked
package io.barnabas.admin.units;

import org.jspecify.annotations.NullMarked;
