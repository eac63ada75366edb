package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Creates a delegation token. Each user that can authenticate may ask for tokens, and each node
 * keeps all of them in memory. So their number and their size are limited.
 *
 * @param id new, and drawn at random
 * @param periodMs the token ends after this time, unless it is renewed; 1 or more
 * @param lifetimeMs no renewal goes beyond this time from now; 1 or more
 */
public record CreateDelegationToken(
    String id,
    String owner,
    String requester,
    List<String> renewers,
    long periodMs,
    long lifetimeMs)
    implements Command<DelegationTokenImage> {
  public static final int MAX_TOKENS = 10_000;

  /**
   * The maximum number of tokens per requester, so that one user cannot use up the cluster's limit.
   * It also keeps a response with all of a requester's tokens below 1 MB. Only the requester is
   * charged, so that a user cannot exhaust another's limit by naming it as a renewer.
   */
  static final int MAX_TOKENS_OF_REQUESTER = 1_000;

  static final int MAX_RENEWERS = 10;

  /** The maximum total UTF-8 size of the names of a token's owner, requester and renewers. */
  static final int MAX_NAME_BYTES = 512;

  public CreateDelegationToken {
    renewers = List.copyOf(renewers);
  }

  /** Whether all nodes that may be in the cluster can read the metadata records of tokens. */
  public static boolean isSupportedByCluster(ClusterImage image) {
    return Features.release(image) >= ReleaseLevels.DELEGATION_TOKENS;
  }

  @Override
  public Decision<DelegationTokenImage> decide(ClusterImage image, long nowMs) {
    if (!isSupportedByCluster(image)) {
      throw new UnsupportedVersionException(
          "Delegation tokens need level %s of %s."
              .formatted(ReleaseLevels.DELEGATION_TOKENS, Features.RELEASE));
    }
    long maxMs = DelegationTokenImage.periodEndMs(nowMs, lifetimeMs);
    DelegationTokenImage token =
        new DelegationTokenImage(owner, requester, renewers, nowMs, maxMs, maxMs)
            .expiringIn(periodMs, nowMs);
    checkSize(token);
    checkCapacity(image.security().delegationTokens().values());
    return new Decision<>(
        List.of(new MetadataRecord.DelegationTokenChanged(id, Optional.of(token))), token);
  }

  private static void checkSize(DelegationTokenImage token) {
    if (token.renewers().size() > MAX_RENEWERS || nameBytes(token) > MAX_NAME_BYTES) {
      throw new InvalidRequestException(
          "A delegation token has at most %s renewers, and %s bytes of names."
              .formatted(MAX_RENEWERS, MAX_NAME_BYTES));
    }
  }

  private static long nameBytes(DelegationTokenImage token) {
    return token.users().mapToLong(name -> name.getBytes(StandardCharsets.UTF_8).length).sum();
  }

  private void checkCapacity(Collection<DelegationTokenImage> tokens) {
    if (tokens.size() >= MAX_TOKENS
        || tokens.stream().filter(token -> token.requester().equals(requester)).count()
            >= MAX_TOKENS_OF_REQUESTER) {
      throw new PolicyViolationException(
          "A cluster has at most %s delegation tokens, and %s of one requester."
              .formatted(MAX_TOKENS, MAX_TOKENS_OF_REQUESTER));
    }
  }
}
