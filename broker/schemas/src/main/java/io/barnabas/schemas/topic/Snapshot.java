package io.barnabas.schemas.topic;

import io.barnabas.schemas.state.Registry;
import org.apache.kafka.common.Uuid;

/**
 * The state after the replicated records below an offset.
 *
 * @param topicId zero while the topic does not exist
 * @param leaderEpoch of the last leader that has confirmed these records
 * @param batchEpoch that of the last batch, by which a leader tells whether its log differs
 * @param skippedRecords how many were malformed, or not served for another reason
 */
public record Snapshot(
    Uuid topicId,
    int leaderEpoch,
    long offset,
    int batchEpoch,
    Registry registry,
    long skippedRecords) {
  static final Snapshot NO_TOPIC = new Snapshot(Uuid.ZERO_UUID, -1, 0, -1, Registry.EMPTY, 0);

  /** Whether it has all that this leader had replicated up to an offset. */
  boolean reaches(SchemasTopic topic, long endOffset) {
    return topicId.equals(topic.id()) && leaderEpoch >= topic.leaderEpoch() && offset >= endOffset;
  }
}
