package io.barnabas.metadata.cluster;

import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The progress of a cluster towards a newer feature level. The active controller adds it to its
 * DescribeQuorum response as a tagged field, which Kafka's clients ignore.
 *
 * @param level the cluster's current level of {@code barnabas.version}
 * @param newest the level of the active controller's release
 * @param leftMs the time until the cluster raises its level automatically; empty if it will not, or
 *     not before all nodes run that release
 * @param obstacle a sentence that says what prevents the raise; may be empty
 */
public record UpgradeProgress(short level, short newest, OptionalLong leftMs, String obstacle) {
  private static final int BYTES = 2 * Short.BYTES + Long.BYTES;
  private static final long NONE = -1;

  public void addTo(ApiMessage response) {
    byte[] sentence = obstacle.getBytes(StandardCharsets.UTF_8);
    byte[] bytes =
        ByteBuffer.allocate(BYTES + sentence.length)
            .putShort(level)
            .putShort(newest)
            .putLong(leftMs.orElse(NONE))
            .put(sentence)
            .array();
    TaggedField.UPGRADE_PROGRESS.put(response, bytes);
  }

  /**
   * Reads the upgrade progress from a response's tagged field; empty if the response comes from the
   * first release, which lacks the field.
   */
  public static Optional<UpgradeProgress> readFrom(ApiMessage response) {
    return TaggedField.UPGRADE_PROGRESS
        .find(response)
        .filter(bytes -> bytes.length >= BYTES)
        .map(bytes -> read(ByteBuffer.wrap(bytes)));
  }

  private static UpgradeProgress read(ByteBuffer bytes) {
    short level = bytes.getShort();
    short newest = bytes.getShort();
    long left = bytes.getLong();
    return new UpgradeProgress(
        level,
        newest,
        left == NONE ? OptionalLong.empty() : OptionalLong.of(left),
        StandardCharsets.UTF_8.decode(bytes).toString());
  }
}
