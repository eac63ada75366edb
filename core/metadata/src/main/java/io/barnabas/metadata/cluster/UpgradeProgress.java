package io.barnabas.metadata.cluster;

import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * How far a cluster is on its way to a newer release. The active controller adds it to its
 * description of the quorum; Kafka has no such field, and its clients read past it.
 *
 * @param level of {@code barnabas.version} that the cluster has
 * @param newest the level of the active controller's release
 * @param leftMs until the cluster goes to that level by itself; empty if it does not, or not before
 *     all nodes run that release
 * @param obstacle why it does not, as a sentence; may be empty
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

  /** The progress in a response; empty if the response is from the first release. */
  public static Optional<UpgradeProgress> in(ApiMessage response) {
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
