package io.barnabas.groups.history;

import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.MemberName;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The reason for a change of a group, for its history. Every new generation or group epoch has one.
 *
 * @param clientReason the reason that the client sent (KIP-800)
 * @param durationMs the timeout or retention that expired, or the duration of a rebalance
 */
public record GroupTrigger(
    GroupCause cause,
    Optional<MemberName> member,
    Optional<String> clientReason,
    OptionalLong durationMs) {
  /** Kafka's Java client truncates its reasons at the same length. */
  private static final int MAX_REASON_CHARACTERS = 255;

  private static final int MAX_CLIENT_CHARACTERS = 128;

  /**
   * The length limit for a member ID in the history. A classic member's ID consists of its client
   * ID, a hyphen and a UUID.
   */
  private static final int MAX_MEMBER_CHARACTERS = MAX_CLIENT_CHARACTERS + 37;

  public static GroupTrigger of(GroupCause cause) {
    return new GroupTrigger(cause, Optional.empty(), Optional.empty(), OptionalLong.empty());
  }

  public static GroupTrigger of(GroupCause cause, MemberName member) {
    return new GroupTrigger(cause, Optional.of(member), Optional.empty(), OptionalLong.empty());
  }

  /**
   * Builds the name of a member for the group's history, truncating long IDs.
   *
   * @param host the client's address as Kafka shows it: {@code /10.0.0.1}
   */
  public static MemberName name(String id, String clientId, String host) {
    return new MemberName(
        truncated(id, MAX_MEMBER_CHARACTERS),
        truncated(clientId, MAX_CLIENT_CHARACTERS),
        host.startsWith("/") ? host.substring(1) : host);
  }

  public GroupTrigger withReason(@Nullable String own) {
    Optional<String> reason =
        Optional.ofNullable(own)
            .filter(text -> !text.isEmpty())
            .map(text -> truncated(text, MAX_REASON_CHARACTERS));
    return new GroupTrigger(cause, member, reason, durationMs);
  }

  public GroupTrigger withDurationMs(long ms) {
    return new GroupTrigger(cause, member, clientReason, OptionalLong.of(ms));
  }

  private static String truncated(String text, int maxCharacters) {
    if (text.length() <= maxCharacters) {
      return text;
    }
    int end = maxCharacters - 3;
    return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + "...";
  }
}
