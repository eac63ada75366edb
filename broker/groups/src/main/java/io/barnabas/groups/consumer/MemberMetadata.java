package io.barnabas.groups.consumer;

import io.barnabas.groups.state.ClassicMember.Protocol;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The metadata that a member of a consumer group sends about itself.
 *
 * @param instanceId the group instance ID, if the member is static
 * @param clientHost the client's address as Kafka shows it: {@code /10.0.0.1}
 * @param topics the topics that the member subscribes to by name
 * @param regex the regular expression by which it subscribes to further topics
 * @param rebalanceTimeoutMs how long it may take to revoke partitions
 * @param assignor the server-side assignor that it prefers
 * @param classic present if the member uses the classic protocol
 */
record MemberMetadata(
    Optional<String> instanceId,
    Optional<String> rackId,
    String clientId,
    String clientHost,
    SortedSet<String> topics,
    Optional<String> regex,
    int rebalanceTimeoutMs,
    Optional<String> assignor,
    Optional<Classic> classic) {
  /** The metadata of a member that has sent none. */
  static final MemberMetadata NONE =
      new MemberMetadata(
          Optional.empty(),
          Optional.empty(),
          "",
          "",
          Collections.emptySortedSet(),
          Optional.empty(),
          -1,
          Optional.empty(),
          Optional.empty());

  /** The fields that only members of the classic protocol send. */
  record Classic(int sessionTimeoutMs, List<Protocol> protocols) {
    Classic {
      protocols = List.copyOf(protocols);
    }
  }

  MemberMetadata {
    topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
  }

  /** Returns whether the other metadata has the same topics, regular expression and assignor. */
  boolean subscribesLike(MemberMetadata other) {
    return topics.equals(other.topics)
        && regex.equals(other.regex)
        && assignor.equals(other.assignor);
  }
}
