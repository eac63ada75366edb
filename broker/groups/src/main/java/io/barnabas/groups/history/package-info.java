/**
 * The recent events of each group: rebalances with their causes, and changes of its offsets that no
 * member made. {@link io.barnabas.groups.history.GroupHistory} bounds them, and {@link
 * io.barnabas.groups.history.HistoryRecords} stores them in {@code __consumer_offsets}.
 */
@NullMarked
package io.barnabas.groups.history;

import org.jspecify.annotations.NullMarked;
