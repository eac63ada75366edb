package io.barnabas.queues.fetch;

import io.barnabas.api.AccessChecks;
import io.barnabas.metadata.Features;
import io.barnabas.net.Call;
import io.barnabas.queues.partition.QueueContext;
import io.barnabas.queues.partition.SharePartitions;
import io.barnabas.world.Monitor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The share sessions of a broker. A session ends with the connection that opened it. Thread-safe.
 */
public final class ShareSessions {
  static final int OPENING_EPOCH = 0;
  static final int CLOSING_EPOCH = -1;

  /** The length limit of a member ID, which is that of a UUID with its dashes. */
  private static final int MAX_MEMBER_ID_CHARACTERS = 36;

  private final QueueContext context;
  private final SharePartitions partitions;
  private final int maxSessions;
  private final Monitor lock;

  // Both maps are changed only under the lock, but read without it.
  private final Map<ShareSession.Key, ShareSession> sessions = new ConcurrentHashMap<>();
  private final Map<Long, Set<ShareSession>> byConnection = new ConcurrentHashMap<>();

  public ShareSessions(QueueContext context, SharePartitions partitions, int maxSessions) {
    this.context = context;
    this.partitions = partitions;
    this.maxSessions = maxSessions;
    lock = context.world().threads().newMonitor();
  }

  /**
   * Validates and authorizes a request's group and member IDs, and returns the key of their share
   * session.
   *
   * @throws ApiException if share groups are disabled, an ID is invalid, or the client may not read
   *     the group
   */
  ShareSession.Key authorizedSessionKey(
      @Nullable String group, @Nullable String member, Call call) {
    if (Features.shareVersion(context.images().get()) < 1) {
      throw new UnsupportedVersionException(
          "Share groups need the feature share.version 1 or higher.");
    }
    if (group == null) {
      throw new InvalidRequestException("The request has no group id.");
    }
    if (!AccessChecks.allowsGroup(call, AclOperation.READ, group)) {
      throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
    }
    if (member == null || member.isEmpty() || member.length() > MAX_MEMBER_ID_CHARACTERS) {
      throw new InvalidRequestException(
          "A member id has 1 to %s characters.".formatted(MAX_MEMBER_ID_CHARACTERS));
    }
    return new ShareSession.Key(group, member);
  }

  /**
   * Opens a session. If it replaces one, the member keeps its locks.
   *
   * @throws ApiException SHARE_SESSION_LIMIT_REACHED
   */
  ShareSession open(ShareSession.Key key, long connectionId) {
    return lock.locked(() -> {
      ShareSession before = sessions.get(key);
      if (before != null) {
        remove(before, false);
      }
      if (sessions.size() >= maxSessions) {
        throw Errors.SHARE_SESSION_LIMIT_REACHED.exception(
            "The broker has %s share sessions, which is group.share.max.share.sessions."
                .formatted(maxSessions));
      }
      ShareSession session = new ShareSession(key, connectionId, context, partitions);
      sessions.put(key, session);
      byConnection.computeIfAbsent(connectionId, _ -> new LinkedHashSet<>()).add(session);
      return session;
    });
  }

  /**
   * Returns the existing share session for a follow-up request, and advances its epoch.
   *
   * @throws ApiException SHARE_SESSION_NOT_FOUND or INVALID_SHARE_SESSION_EPOCH
   */
  ShareSession continueSession(ShareSession.Key key, int epoch) {
    ShareSession session = sessions.get(key);
    if (session == null && epoch != OPENING_EPOCH) {
      throw Errors.SHARE_SESSION_NOT_FOUND.exception();
    }
    if (session == null || (epoch != CLOSING_EPOCH && !session.advanceEpoch(epoch))) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
    }
    return session;
  }

  /** Ends a session, and releases the member's records. */
  void close(ShareSession session) {
    lock.runLocked(() -> remove(session, true));
  }

  /** Closes the sessions of a connection that has ended. */
  public void connectionGone(long connectionId) {
    if (byConnection.containsKey(connectionId)) {
      lock.runLocked(() ->
          List.copyOf(byConnection.getOrDefault(connectionId, Set.of()))
              .forEach(each -> remove(each, true)));
    }
  }

  public int size() {
    return sessions.size();
  }

  public int partitionCount() {
    return sessions.values().stream().mapToInt(ShareSession::size).sum();
  }

  /**
   * Removes and closes a session. The caller must hold the lock, so that this cannot release
   * records acquired in the member's next session.
   */
  private void remove(ShareSession session, boolean release) {
    if (sessions.remove(session.key(), session)) {
      Set<ShareSession> others = Objects.requireNonNull(byConnection.get(session.connectionId()));
      others.remove(session);
      if (others.isEmpty()) {
        byConnection.remove(session.connectionId());
      }
      session.close(release);
    }
  }
}
