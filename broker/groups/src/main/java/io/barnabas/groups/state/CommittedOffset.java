package io.barnabas.groups.state;

import io.barnabas.api.OffsetsSnapshot;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;

/**
 * A group's committed offset for one partition.
 *
 * @param offset the offset of the next record to read
 * @param leaderEpoch the leader epoch of the last record read, or -1 if the client sent none
 * @param metadata the client's metadata string
 * @param committedMs the wall-clock time of the commit
 * @param expiresMs the wall-clock time at which the offset expires, if the client set a retention
 *     time
 * @param topicId the topic's ID, or the zero UUID if unknown
 */
public record CommittedOffset(
    long offset,
    int leaderEpoch,
    String metadata,
    long committedMs,
    OptionalLong expiresMs,
    Uuid topicId)
    implements OffsetsSnapshot.Offset {

  public CommittedOffset withTopicId(Uuid topic) {
    return new CommittedOffset(offset, leaderEpoch, metadata, committedMs, expiresMs, topic);
  }
}
