package io.barnabas.schemas.topic;

import io.barnabas.metadata.MirrorTopic;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.state.Registry;
import java.util.List;
import java.util.Optional;

/**
 * Keeps this registry from writing a {@code _schemas} that another one may be using. Silence proves
 * nothing, so after another registry's record only an operator can allow writes again.
 */
public record WriteGuard(RegistryNode node, TopicClient client) {
  /** The defaults of Confluent's registry and of Karapace, which elect their leader in a group. */
  private static final String GROUP = "schema-registry";

  private static final String PROTOCOL_TYPE = "sr";

  private static final int PROMOTION_GAP = 10_000;

  /** As sentences; empty if this cluster has written last, or nothing else has. */
  public Optional<String> whyReadOnly(Snapshot state) {
    return whyMirrored(state).or(() -> whyForeign(state));
  }

  private Optional<String> whyMirrored(Snapshot state) {
    return node.image()
        .mirrors()
        .topic(state.topicId())
        .map(topic ->
            ("The registry is read-only while the mirror %s copies %s. Change schemas at its"
                    + " source, or promote the topic.")
                .formatted(topic.mirror(), SchemasTopic.NAME));
  }

  private Optional<String> whyForeign(Snapshot state) {
    return state.offset() == 0 || endsAtPromotion(state) || isOwn(state)
        ? Optional.empty()
        : Optional.of(
            ("The registry is read-only, because another one has written %s last. Stop that one,"
                    + " and then take over: PUT /mode?force=true with the mode READWRITE.")
                .formatted(SchemasTopic.NAME));
  }

  private boolean endsAtPromotion(Snapshot state) {
    MirrorTopic promoted = node.image().mirrors().topics().get(state.topicId());
    return promoted != null && promoted.endOffsets().equals(List.of(state.offset()));
  }

  /** What a change builds on. Copied records may have IDs that the mirror had yet to copy. */
  Registry registryOf(Snapshot state) {
    return endsAtPromotion(state) ? state.registry().withGap(PROMOTION_GAP) : state.registry();
  }

  private boolean isOwn(Snapshot state) {
    return state.registry().signedBy().equals(Optional.of(node.image().clusterId()));
  }

  /**
   * Throws a {@link RestException} unless records may follow this state. May ask another broker.
   */
  void check(SchemasTopic topic, Snapshot state, boolean takesOver) {
    Optional<String> reason = takesOver ? whyMirrored(state) : whyReadOnly(state);
    if (reason.isPresent()) {
      throw ErrorCode.NOT_PERMITTED.because("%s", reason.get());
    }
    // Only the topic's own setting is protected: the cluster's default may change.
    if (!node.ownTopicSettings().getOrDefault("cleanup.policy", "").trim().equals("compact")) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Set cleanup.policy=compact for the topic %s, or retention deletes its schemas.",
          SchemasTopic.NAME);
    }
    if (Boolean.parseBoolean(node.topicSetting("unclean.leader.election.enable"))) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Set unclean.leader.election.enable=false for the topic %s, or an election may lose its"
              + " schemas.",
          SchemasTopic.NAME);
    }
    if (isOwn(state)) {
      return;
    }
    if (!node.topicSetting("flush.messages").equals("1")) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Set flush.messages=1 for the topic %s, or a crash may lose its schemas.",
          SchemasTopic.NAME);
    }
    if (topic.partitions() > 1) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The topic %s has %s partitions, and the registry reads only the first. Create it with"
              + " one.",
          SchemasTopic.NAME, topic.partitions());
    }
    if (client.hasMembers(GROUP, PROTOCOL_TYPE)) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Another registry is running in the group %s, and may write %s. Stop it first.",
          GROUP, SchemasTopic.NAME);
    }
  }
}
