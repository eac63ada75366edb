package io.barnabas.metadata;

import java.util.List;
import java.util.stream.Stream;

/**
 * A delegation token as stored in the cluster metadata. The HMAC is not stored: each node computes
 * it from the token's ID and its secret key. User names have no "User:" prefix, and times are
 * milliseconds since 1970-01-01 UTC.
 *
 * @param owner the user as which a client authenticates with the token
 * @param requester the user that asked for the token
 * @param renewers further users that may renew or expire the token
 * @param expiryMs when the token expires unless it is renewed; never after {@code maxMs}
 * @param maxMs the time beyond which the token cannot be renewed
 */
public record DelegationTokenImage(
    String owner,
    String requester,
    List<String> renewers,
    long issuedMs,
    long expiryMs,
    long maxMs) {
  public DelegationTokenImage {
    renewers = List.copyOf(renewers);
  }

  /** Returns the names of the token's owner, requester and renewers. */
  public Stream<String> users() {
    return Stream.concat(Stream.of(owner, requester), renewers.stream());
  }

  public boolean mayBeRenewedBy(String user) {
    return owner.equals(user) || renewers.contains(user);
  }

  public boolean hasExpired(long nowMs) {
    return expiryMs <= nowMs;
  }

  /**
   * Returns a copy of this token that expires the given period from now, but no later than its
   * maximum lifetime allows.
   */
  public DelegationTokenImage expiringIn(long periodMs, long nowMs) {
    return new DelegationTokenImage(
        owner, requester, renewers, issuedMs, Math.min(maxMs, periodEndMs(nowMs, periodMs)), maxMs);
  }

  /**
   * Returns the time at which a period that starts now ends, or Long.MAX_VALUE on overflow.
   * Operators and clients may pass the greatest long to mean no limit.
   */
  public static long periodEndMs(long nowMs, long periodMs) {
    long endMs = nowMs + periodMs;
    return endMs < nowMs ? Long.MAX_VALUE : endMs;
  }
}
