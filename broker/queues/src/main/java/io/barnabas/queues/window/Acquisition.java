package io.barnabas.queues.window;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;

/** The offsets that one fetch acquires from one partition, in ascending order. */
public final class Acquisition {
  /**
   * A fetch's limits on the records that it acquires.
   *
   * @param wholeBatches whether maxRecords is rounded up to the end of a batch
   * @param batchSize with whole batches, the number of records after which the response starts a
   *     new range
   * @param isFirst whether the response has no records of other partitions yet
   */
  public record Limits(int maxRecords, boolean wholeBatches, int batchSize, boolean isFirst) {
    public Limits(int maxRecords, boolean wholeBatches, int batchSize) {
      this(maxRecords, wholeBatches, batchSize, true);
    }

    /**
     * Returns the limits that remain for the next partition once the response has the given number
     * of records.
     */
    public Limits remainingAfter(int records) {
      return new Limits(maxRecords - records, wholeBatches, batchSize, records == 0);
    }
  }

  private final String member;
  private final Limits limits;
  private final long fairPart;
  private final List<AcquiredRecords> ranges = new ArrayList<>();
  private int records;
  private boolean ended;

  /**
   * Creates an empty acquisition that takes at most {@code fairPart} records, even if that splits a
   * batch.
   */
  public Acquisition(String member, Limits limits, long fairPart) {
    this.member = member;
    this.limits = limits;
    this.fairPart = fairPart;
  }

  public String member() {
    return member;
  }

  public int records() {
    return records;
  }

  public List<AcquiredRecords> ranges() {
    return ranges;
  }

  /** Returns whether the fetch has reached its limits, so that no further batch is read. */
  public boolean isComplete() {
    return capacity() <= 0 || records >= limits.maxRecords();
  }

  /** Returns how many more records the fetch may acquire from the current batch. */
  long capacity() {
    long most = limits.wholeBatches() ? fairPart : Math.min(fairPart, limits.maxRecords());
    return ended ? 0 : most - records;
  }

  /** Returns whether the response already has a record, from this partition or another. */
  boolean responseHasRecords() {
    return records > 0 || !limits.isFirst();
  }

  /**
   * Returns whether the fetch has reached often-redelivered records. Those are delivered in
   * isolation, so the response must take no further records.
   */
  public boolean isEnded() {
    return ended;
  }

  void end() {
    ended = true;
  }

  void add(RecordRange range) {
    records += (int) range.size();
    if (!ranges.isEmpty() && continues(ranges.getLast(), range)) {
      ranges.getLast().setLastOffset(range.last());
    } else {
      ranges.add(
          new AcquiredRecords()
              .setFirstOffset(range.first())
              .setLastOffset(range.last())
              .setDeliveryCount((short) range.deliveryCount()));
    }
  }

  private boolean continues(AcquiredRecords last, RecordRange range) {
    return last.lastOffset() + 1 == range.first()
        && last.deliveryCount() == range.deliveryCount()
        && (!limits.wholeBatches() || range.first() - last.firstOffset() < limits.batchSize());
  }
}
