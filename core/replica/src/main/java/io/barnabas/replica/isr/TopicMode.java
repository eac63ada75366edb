package io.barnabas.replica.isr;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Whether a topic is mirrored or tiered. These properties must change together with the roles of
 * its replicas.
 *
 * @param mirrorPhase the mirror's phase; empty for a topic that producers may write to
 * @param tieredGeneration the topic's generation in tiered storage ({@link
 *     RemoteSegmentsTopic#generation}); empty if it is not tiered
 */
public record TopicMode(Optional<MirrorTopic.Phase> mirrorPhase, OptionalInt tieredGeneration) {
  public static final TopicMode ORDINARY = new TopicMode(Optional.empty(), OptionalInt.empty());

  public static TopicMode of(TopicImage topic, ClusterImage image) {
    return new TopicMode(
        image.mirrors().topic(topic.id()).map(MirrorTopic::phase),
        RemoteSegmentsTopic.generation(image, topic.id()));
  }

  public boolean isMirrored() {
    return mirrorPhase.isPresent();
  }

  public boolean isTiered() {
    return tieredGeneration.isPresent();
  }
}
