package io.barnabas.admin.records;

import static io.barnabas.admin.units.Amounts.count;

import java.util.ArrayList;
import java.util.List;

/**
 * The counts of what a scan has read. Each offset is either a record, or is counted under the
 * reason why it yields none.
 *
 * @param bytes the size of the records, decompressed
 * @param markers the offsets of transaction markers
 * @param aborted the offsets of aborted transactions, which read_committed hides
 * @param deleted the offsets that were deleted before the scan reached them
 * @param tooLarge the offsets in batches that are too large to read
 * @param partlySearched the records that did not match, but were too large to search whole
 * @param undecoded the records that did not match, but could not be decoded
 */
public record Scanned(
    long offsets,
    long records,
    long bytes,
    long markers,
    long aborted,
    long deleted,
    long tooLarge,
    long partlySearched,
    long undecoded) {
  static final Scanned NOTHING = new Scanned(0, 0, 0, 0, 0, 0, 0, 0, 0);

  Scanned plus(Scanned other) {
    return add(other, 1);
  }

  Scanned minus(Scanned other) {
    return add(other, -1);
  }

  private Scanned add(Scanned other, int sign) {
    return new Scanned(
        offsets + sign * other.offsets,
        records + sign * other.records,
        bytes + sign * other.bytes,
        markers + sign * other.markers,
        aborted + sign * other.aborted,
        deleted + sign * other.deleted,
        tooLarge + sign * other.tooLarge,
        partlySearched + sign * other.partlySearched,
        undecoded + sign * other.undecoded);
  }

  /** Sentences on the offsets that have no record to show. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    long compacted = offsets - records - markers - aborted - deleted - tooLarge;
    add(notes, compacted, "Compaction has removed the records at %s.");
    add(notes, markers, "Transaction markers take %s.");
    add(notes, aborted, "Aborted transactions take %s.");
    return notes;
  }

  /** Sentences on the records that the scan has missed. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    add(warnings, deleted, "The records at %s were deleted before the scan reached them.");
    add(
        warnings,
        tooLarge,
        "The scan skipped %s in batches that are too large for a node's heap;"
            + " 'barnabas consume' reads them.");
    if (partlySearched > 0) {
      warnings.add(
          "Only the start of %s was searched; 'barnabas consume' searches all of it."
              .formatted(count(partlySearched, "very large record")));
    }
    return warnings;
  }

  private static void add(List<String> sentences, long offsets, String sentence) {
    if (offsets > 0) {
      sentences.add(sentence.replace("%s", count(offsets, "offset")));
    }
  }
}
