package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.UnreadableMetadataException;
import io.barnabas.reports.tags.TaggedField;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.AlterPartitionRequestData.PartitionData;

/**
 * The tagged field of AlterPartition in which a leader says why followers leave the ISR. Kafka has
 * no such field, and controllers of earlier releases ignore it.
 */
public final class IsrCausesField {
  /**
   * The maximum size of the tagged field, which is enough for the causes of a thousand followers. A
   * longer field is ignored.
   */
  private static final int MAX_BYTES = 16 << 10;

  private static final Set<Cause.Type> KNOWN_TO_LEADERS =
      Set.of(Cause.Type.FOLLOWER_SILENT, Cause.Type.FOLLOWER_SLOW, Cause.Type.FOLLOWER_STUCK);

  private IsrCausesField() {}

  public static PartitionData add(PartitionData partition, List<Cause> causes) {
    if (!causes.isEmpty()) {
      RecordOutput out = new RecordOutput();
      out.list(causes, (each, cause) -> cause.write(each));
      TaggedField.ISR_CAUSES.put(partition, out.toByteArray());
    }
    return partition;
  }

  /**
   * Returns the causes that a leader gave for removing followers in an AlterPartition request;
   * empty if the field is missing or cannot be read.
   */
  public static List<Cause> readFrom(PartitionData partition) {
    return TaggedField.ISR_CAUSES
        .find(partition)
        .filter(bytes -> bytes.length <= MAX_BYTES)
        .stream()
        .flatMap(bytes -> read(bytes).stream())
        .filter(cause -> KNOWN_TO_LEADERS.contains(cause.type()))
        .toList();
  }

  private static List<Cause> read(byte[] bytes) {
    try {
      return RecordInput.readAll(bytes, "The causes of an ISR change", in -> in.list(Cause::read));
    } catch (UnreadableMetadataException e) {
      // A newer leader may send causes that this release does not know. Its proposal still counts,
      // without a cause.
      return List.of();
    }
  }
}
