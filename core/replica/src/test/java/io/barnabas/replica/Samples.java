package io.barnabas.replica;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Images and records for tests. */
public final class Samples {
  private Samples() {}

  /** A partition with one replica, which leads. */
  public static PartitionImage led(int leader, int epoch) {
    return new PartitionImage(List.of(leader), List.of(leader), leader, epoch, epoch);
  }

  /** Adds a topic whose partitions are on broker 1 alone. */
  public static ClusterImage topic(ClusterImage to, String name, Uuid id, int partitions) {
    List<MetadataRecord> records =
        new ArrayList<>(List.of(new MetadataRecord.TopicCreated(name, id)));
    for (int i = 0; i < partitions; i++) {
      records.add(new MetadataRecord.PartitionAdded(id, i, led(1, 0)));
    }
    return to.apply(records);
  }

  /** A batch of one record. */
  public static ByteBuffer batch(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1_000, bytes)).buffer();
  }
}
