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
  /** A leader keeps so many sessions of one broker, which has at most so many fetchers. */
  public static final int MAX_SESSIONS_PER_FOLLOWER = 16;

  /** From the settings. A standalone node accepts no followers. */
  public static FetchLimits of(NodeSettings settings, Set<String> listenersForNodes) {
    Set<String> forFollowers = settings.cluster().hasQuorum() ? listenersForNodes : Set.of();
    return new FetchLimits(
        settings.get(FetchSettings.MAX_BYTES),
        settings.get(FetchSettings.SESSION_SLOTS),
        forFollowers::contains,
        FetchSettings.readsByRack(settings));
  }
}
