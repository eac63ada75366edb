package io.barnabas.replica;

/**
 * Identifies the follower that has sent a fetch request.
 *
 * @param broker the follower's broker ID
 * @param brokerEpoch the broker epoch in the request, or {@link #NO_BROKER_EPOCH}
 * @param isFirstRead true for the first read of a request, which proves that the follower has all
 *     records below the fetch offset on disk; false when the leader repeats the read for a waiting
 *     request
 */
public record FollowerFetch(int broker, long brokerEpoch, boolean isFirstRead) {
  /** The broker epoch of a follower whose request does not contain one. */
  public static final long NO_BROKER_EPOCH = -1;
}
