package io.barnabas.metadata;

import java.util.List;
import java.util.stream.Stream;

/**
 * A delegation token as the cluster knows it. Its HMAC is not here: each node computes that from
 * the token's id and its secret key. Users have their names without "User:". Times are milliseconds
 * since 1970-01-01 UTC.
 *
 * @param owner the user as which a client authenticates with the token
 * @param requester the user that asked for the token
 * @param renewers further users that may renew the token and end it
 * @param expiryMs the token ends then, unless it is renewed; never after {@code maxMs}
 * @param maxMs no renewal goes beyond this time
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

  /** The owner, the requester and the renewers. */
  public Stream<String> users() {
    return Stream.concat(Stream.of(owner, requester), renewers.stream());
  }

  public boolean mayBeRenewedBy(String user) {
    return owner.equals(user) || renewers.contains(user);
  }

  public boolean hasExpired(long nowMs) {
    return expiryMs <= nowMs;
  }

  /** The same token, which ends after a period from now on, or at its latest time. */
  public DelegationTokenImage expiringIn(long periodMs, long nowMs) {
    return new DelegationTokenImage(
        owner, requester, renewers, issuedMs, Math.min(maxMs, after(nowMs, periodMs)), maxMs);
  }

  /** The end of a period. Operators and clients may give the greatest long to mean no limit. */
  public static long after(long nowMs, long periodMs) {
    long endMs = nowMs + periodMs;
    return endMs < nowMs ? Long.MAX_VALUE : endMs;
  }
}
