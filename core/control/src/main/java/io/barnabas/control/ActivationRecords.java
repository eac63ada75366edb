package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.quorum.Leadership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The first facts of a controller that becomes active.
 *
 * @param first makes those facts that depend on the node, from the image
 */
record ActivationRecords(Function<ClusterImage, List<MetadataRecord>> first) {
  /** Whether the image contains the start of this leadership. */
  static boolean isDone(ClusterImage image, Leadership leadership) {
    return image.activeController().epoch() == leadership.epoch();
  }

  /** Whether the image contains only earlier leaderships. */
  static boolean isDue(ClusterImage image, Leadership leadership) {
    return image.activeController().epoch() < leadership.epoch();
  }

  /** The facts that the new active controller proposes first. */
  List<MetadataRecord> facts(ClusterImage image, Leadership leadership) {
    List<MetadataRecord> facts = new ArrayList<>();
    facts.add(
        new MetadataRecord.ControllerActivated(
            leadership.leaderId().orElseThrow(), leadership.epoch()));
    facts.addAll(Features.founding(image));
    facts.addAll(first.apply(image));
    return facts;
  }
}
