package io.barnabas.replica;

/**
 * The follower that sends a fetch.
 *
 * @param broker the id of its node
 * @param brokerEpoch the broker epoch that it states, or {@link #NO_PROOF}
 * @param isNew whether the follower has just sent the request, so that all records below its offset
 *     are on its disk. Otherwise the leader repeats the read for a request that waits
 */
public record FollowerFetch(int broker, long brokerEpoch, boolean isNew) {
  /** Stands for the epoch of a follower that states none. */
  public static final long NO_PROOF = -1;
}
