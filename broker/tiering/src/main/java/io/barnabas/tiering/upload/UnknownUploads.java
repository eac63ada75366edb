package io.barnabas.tiering.upload;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.tiering.format.Chunk;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.state.TieredLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Recognizes uploads from a period of which the cluster has no record, as after a reset of all
 * disks to a snapshot.
 */
final class UnknownUploads {
  private UnknownUploads() {}

  /**
   * Returns whether an upload comes from a period of tiering that the metadata does not record,
   * because its generation is too new.
   */
  static boolean isOfUnknownGeneration(ClusterImage image, SegmentId id, TopicImage topic) {
    Map<String, String> settings =
        image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    int ended = Integer.parseInt(settings.getOrDefault(RemoteSegmentsTopic.GENERATION, "0"));
    boolean isTiered = RemoteSegmentsTopic.generation(image, topic.id()).isPresent();
    return UploadIds.minGeneration(id) >= (isTiered ? ended + 1 : ended);
  }

  /**
   * Whether the listed segments have other records at an upload's offsets. The repetition of an
   * upload begins at the same offset and has the same bytes, so one chunk is compared.
   */
  static boolean hasOtherRecords(SegmentObjects objects, RemoteSegment upload, TieredLog log)
      throws IOException {
    List<RemoteSegment> listed =
        log.segmentsEndingAbove(upload.baseOffset())
            .takeWhile(each -> each.baseOffset() < upload.endOffset())
            .toList();
    if (listed.isEmpty() || listed.getFirst().baseOffset() != upload.baseOffset()) {
      return upload.baseOffset() > log.range().startOffset();
    }
    Chunk last;
    try {
      last = objects.index(upload).chunks().getLast();
    } catch (NoSuchFileException e) {
      // A sweep has overtaken this upload, and the list has all its offsets.
      return false;
    }
    return !objects.containChunkBytes(listed, last);
  }
}
