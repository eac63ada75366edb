package io.barnabas.replica.isr;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The properties of a topic that must change together with the roles of its replicas.
 *
 * @param mirrorPhase empty if producers may write
 * @param tieredGeneration as {@link RemoteSegmentsTopic#generation}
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
