package io.barnabas.records.fetch;

import io.barnabas.settings.NodeSettings;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The node's settings for fetches.
 *
 * @param fetchMaxBytes the limit for the records in one response (fetch.max.bytes)
 * @param fetchSessionSlots how many sessions are kept (max.incremental.fetch.session.cache.slots)
 * @param servesNodes whether the listener of this name accepts followers
 * @param readsByRack whether consumers are sent to a follower in their rack
 *     (replica.selector.class)
 */
public record FetchLimits(
    int fetchMaxBytes, int fetchSessionSlots, Predicate<String> servesNodes, boolean readsByRack) {
  /**
   * The maximum number of fetch sessions that a leader keeps for one follower broker, and so of
   * that broker's fetchers per leader.
   */
  public static final int MAX_SESSIONS_PER_FOLLOWER = 16;

  /**
   * Reads the fetch limits from the node's settings. A standalone node accepts followers at no
   * listener.
   */
  public static FetchLimits of(NodeSettings settings, Set<String> listenersForNodes) {
    Set<String> forFollowers = settings.cluster().hasQuorum() ? listenersForNodes : Set.of();
    return new FetchLimits(
        settings.get(FetchSettings.MAX_BYTES),
        settings.get(FetchSettings.SESSION_SLOTS),
        forFollowers::contains,
        FetchSettings.readsByRack(settings));
  }
}
