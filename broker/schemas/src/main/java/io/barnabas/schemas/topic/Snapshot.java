package io.barnabas.schemas.topic;

import io.barnabas.schemas.state.Registry;
import org.apache.kafka.common.Uuid;

/**
 * The registry's state after replaying the committed records of {@code _schemas} below an offset.
 *
 * @param topicId zero while the topic does not exist
 * @param leaderEpoch the epoch of the last leader that has confirmed these records
 * @param batchEpoch the leader epoch of the last batch read, which a fetch sends so that the leader
 *     can detect divergence
 * @param recordEpoch the leader epoch of the last record, or 0 if there is none. Unlike {@code
 *     batchEpoch}, it ignores the empty batches that stand for lost records
 * @param skippedRecords the number of records that were malformed, or not served for another reason
 */
public record Snapshot(
    Uuid topicId,
    int leaderEpoch,
    long offset,
    int batchEpoch,
    int recordEpoch,
    Registry registry,
    long skippedRecords) {
  static final Snapshot NO_TOPIC = new Snapshot(Uuid.ZERO_UUID, -1, 0, -1, 0, Registry.EMPTY, 0);

  /**
   * Returns whether this snapshot is of the same topic, is confirmed in the topic's leader epoch or
   * a later one, and includes all records below {@code endOffset}.
   */
  boolean reaches(SchemasTopic topic, long endOffset) {
    return topicId.equals(topic.id()) && leaderEpoch >= topic.leaderEpoch() && offset >= endOffset;
  }
}
