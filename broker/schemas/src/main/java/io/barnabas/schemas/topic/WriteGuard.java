package io.barnabas.schemas.topic;

import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.settings.RestoredSchemas;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.state.Registry;
import java.util.List;
import java.util.Optional;

/**
 * Prevents this registry from writing to a {@code _schemas} topic that another registry may be
 * using. An idle topic does not prove that the other registry has stopped, so after its last record
 * only an operator can allow writes again.
 */
public record WriteGuard(RegistryNode node, TopicClient client) {
  /** The default group in which Confluent's registry and Karapace elect their leader. */
  private static final String GROUP = "schema-registry";

  private static final String PROTOCOL_TYPE = "sr";

  private static final int PROMOTION_GAP = 10_000;

  /**
   * An unclean election raises the leader epoch by at least {@link PartitionImage#SKIPPED_EPOCHS},
   * so it skips twice the IDs of a promotion, whose gap may be among the lost records.
   */
  private static final int LOST_IDS_PER_EPOCH = 2 * PROMOTION_GAP / PartitionImage.SKIPPED_EPOCHS;

  /**
   * Returns a message that explains why the registry is read-only, or empty if it may be written.
   */
  public Optional<String> whyReadOnly(Snapshot state) {
    return whyRestoringOrMirrored(state).or(() -> whyOwnedByOtherRegistry(state));
  }

  /**
   * Returns a message if the registry is read-only because {@code _schemas} is being restored or
   * mirrored. A forced takeover cannot override this, because the records still to come have IDs
   * too.
   */
  private Optional<String> whyRestoringOrMirrored(Snapshot state) {
    return RestoredSchemas.isUnderWay(node.image())
        ? Optional.of("The registry is read-only until the restore from the bucket has ended.")
        : whyMirrored(state);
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

  private Optional<String> whyOwnedByOtherRegistry(Snapshot state) {
    return state.offset() == 0
            || endsAtPromotion(state)
            || endsAtRestore(state)
            || wasLastWrittenByThisCluster(state)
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

  private boolean endsAtRestore(Snapshot state) {
    return RestoredSchemas.of(node.image())
        .filter(it -> it.endOffset() == state.offset())
        .isPresent();
  }

  /**
   * Returns the snapshot's registry as the basis for a change, with a gap in the IDs after a
   * mirror's promotion, a restore or an unclean election. Records in other topics may use IDs that
   * the mirror had not copied yet, that no backup has, or that were lost.
   */
  Registry registryOf(Snapshot state) {
    int skippedIds =
        RestoredSchemas.of(node.image())
            .filter(restored ->
                state.offset() <= restored.endOffset() || !wasLastWrittenByThisCluster(state))
            .map(RestoredSchemas::skippedIds)
            .orElse(0);
    return state
        .registry()
        .withSkippedIds(skippedIds + (endsAtPromotion(state) ? PROMOTION_GAP : 0))
        .withSkippedIds(possiblyLostIds(state));
  }

  /**
   * Returns how many IDs to skip for the unclean elections since the last surviving record. Each
   * election adds to the number, because it may have lost the record of the previous gap. The jump
   * to a new era is no election, and does not count.
   */
  private int possiblyLostIds(Snapshot state) {
    int uncleanEpoch =
        node.image().partition(state.topicId(), 0).map(it -> it.trust().uncleanEpoch()).orElse(0);
    int sinceEpoch = Math.max(state.recordEpoch(), LeaderEpoch.firstOfEra(uncleanEpoch));
    return LOST_IDS_PER_EPOCH * Math.max(0, uncleanEpoch - sinceEpoch);
  }

  private boolean wasLastWrittenByThisCluster(Snapshot state) {
    return state.registry().signedBy().equals(Optional.of(node.image().clusterId()));
  }

  /**
   * Throws a {@link RestException} if the registry is read-only, the settings of {@code _schemas}
   * are unsafe, or another registry is running. May send a request to another broker.
   */
  void check(SchemasTopic topic, Snapshot state, boolean takesOver) {
    Optional<String> reason = takesOver ? whyRestoringOrMirrored(state) : whyReadOnly(state);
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
    if (wasLastWrittenByThisCluster(state)) {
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
