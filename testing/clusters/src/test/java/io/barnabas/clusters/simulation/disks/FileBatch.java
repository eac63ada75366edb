package io.barnabas.clusters.simulation.disks;

import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.log.batch.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.Records;

/** A batch in a segment's file, by its header alone. */
record FileBatch(Path segment, int position, int sizeBytes, long baseOffset) {
  /** The batches of a replica from its checkpointed log start on, up to the first that is cut. */
  static List<FileBatch> allOf(ReplicaFiles files) throws IOException {
    long start = files.checkpointed("log-start-offset-checkpoint");
    List<FileBatch> batches = new ArrayList<>();
    for (Path segment : files.exists() ? files.segments() : List.<Path>of()) {
      ByteBuffer bytes = ByteBuffer.wrap(files.disk().content(segment));
      for (int at = 0; at < bytes.limit(); ) {
        int left = bytes.limit() - at - Records.LOG_OVERHEAD;
        int length = left < 0 ? 0 : bytes.getInt(at + Records.SIZE_OFFSET);
        if (length < BatchFormat.HEADER_BYTES - Records.LOG_OVERHEAD || length > left) {
          return batches;
        }
        if (bytes.getLong(at) >= start) {
          batches.add(new FileBatch(segment, at, length + Records.LOG_OVERHEAD, bytes.getLong(at)));
        }
        at += length + Records.LOG_OVERHEAD;
      }
    }
    return batches;
  }

  boolean matchesChecksum(ReplicaFiles files) throws IOException {
    return BatchFormat.isChecksumValid(ByteBuffer.wrap(files.disk().content(segment)), position);
  }
}
