package io.barnabas.schemas.state;

import io.barnabas.world.heap.HeapShare;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The unsupported records that no later record with the same key has replaced.
 *
 * @param listed by their keys, as this registry spells them
 * @param unlisted how many more there were when the list was full
 * @param heapBytes an upper estimate
 */
public record UnsupportedRecords(
    PSortedMap<String, UnsupportedRecord> listed, long unlisted, long heapBytes) {
  static final UnsupportedRecords NONE = new UnsupportedRecords(TreePMap.empty(), 0, 0);

  /**
   * The maximum heap for the list of unsupported records, so that a topic full of other data cannot
   * use up the heap for schemas.
   */
  private static final int MAX_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 200;

  public long count() {
    return listed.size() + unlisted;
  }

  /** The listed records in the order of their offsets. */
  public Stream<UnsupportedRecord> inOrder() {
    return listed.values().stream().sorted(Comparator.comparingLong(UnsupportedRecord::offset));
  }

  /** Whether a skipped record has this version's key. */
  public boolean hasSkipped(VersionKey version) {
    UnsupportedRecord found = listed.get(SchemaRecord.keyOf(version));
    return found != null && found.isSkipped();
  }

  /** A skipped record that has this ID. */
  public Optional<UnsupportedRecord> skippedWith(SchemaId id) {
    return listed.values().stream().filter(each -> each.id().equals(Optional.of(id))).findFirst();
  }

  UnsupportedRecords without(String ownKey) {
    UnsupportedRecord removed = listed.get(ownKey);
    return removed == null
        ? this
        : new UnsupportedRecords(
            listed.minus(ownKey), unlisted, heapBytes - bytesOf(ownKey, removed));
  }

  /**
   * Returns a copy with the record added. If the list is full the record is only counted, unless it
   * has a schema ID, because the list protects such IDs.
   */
  UnsupportedRecords with(String ownKey, UnsupportedRecord record) {
    UnsupportedRecords others = without(ownKey);
    long bytes = others.heapBytes + bytesOf(ownKey, record);
    return bytes > MAX_BYTES && record.id().isEmpty()
        ? new UnsupportedRecords(others.listed, unlisted + 1, others.heapBytes)
        : new UnsupportedRecords(others.listed.plus(ownKey, record), unlisted, bytes);
  }

  /**
   * Estimates the heap use of one entry. The key's size is counted three times, as a bound for the
   * key, the subject and the context.
   */
  private static long bytesOf(String ownKey, UnsupportedRecord record) {
    return ENTRY_BYTES
        + HeapShare.bytesOf(ownKey)
        + 3 * HeapShare.bytesOf(record.key())
        + HeapShare.bytesOf(record.reason());
  }
}
