package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorsImage.MirroredGroup;
import io.barnabas.metadata.ReleaseLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Stores the offsets of some of the source's groups, and leaves their stored settings as they are.
 * Does nothing below {@link ReleaseLevels#MIRROR_MEMORY}. Returns whether anything changed.
 */
public record StoreGroupOffsets(String mirror, Map<String, MirroredGroup> groups)
    implements Command<Boolean> {
  @Override
  public Decision<Boolean> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    if (ReleaseLevels.hasMirrorMemory(image)) {
      groups.forEach((name, group) -> {
        Map<String, String> settings = image.mirrors().group(mirror, name).settings();
        records.add(MirrorChange.of(mirror, name, group.withSettings(settings)).record());
      });
    }
    return new Decision<>(records, !records.isEmpty());
  }

  @Override
  public String toString() {
    return "StoreGroupOffsets[mirror=" + mirror + "]";
  }
}
