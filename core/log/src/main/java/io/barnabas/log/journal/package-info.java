/**
 * The journal of a data directory. Records are written here before they are acknowledged. One write
 * takes the records of all waiting partitions. Fsyncing each partition's file would take one access
 * to the disk for each. The files are fsynced later. After a crash {@link
 * io.barnabas.log.journal.JournalReplay} writes into them the records that only the journal has.
 *
 * <p>Start with {@link io.barnabas.log.journal.Journal}; {@link
 * io.barnabas.log.journal.JournalRound} has the format.
 */
@NullMarked
package io.barnabas.log.journal;

import org.jspecify.annotations.NullMarked;
