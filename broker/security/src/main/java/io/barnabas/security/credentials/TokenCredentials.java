package io.barnabas.security.credentials;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.net.sasl.DelegationCredential;
import io.barnabas.security.commands.CreateDelegationToken;
import io.barnabas.security.settings.DelegationTokenSettings;
import io.barnabas.world.World;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.scram.ScramCredential;

/** The delegation tokens in the cluster metadata, as SCRAM needs them. Thread-safe. */
public final class TokenCredentials {
  /**
   * The size at which the credential cache is cleared. Each token has two mechanisms, so most
   * entries then belong to tokens that no longer exist.
   */
  private static final int MAX_KNOWN = 4 * CreateDelegationToken.MAX_TOKENS;

  private final World world;
  private final DelegationTokens tokens;
  private final Supplier<ClusterImage> image;

  /**
   * A cache of the tokens' SCRAM credentials. Computing one takes milliseconds, and unauthenticated
   * clients can trigger that.
   */
  private final Map<ScramUser, ScramCredential> known = new ConcurrentHashMap<>();

  public TokenCredentials(
      World world, DelegationTokenSettings settings, Supplier<ClusterImage> image) {
    this.world = world;
    this.image = image;
    tokens = new DelegationTokens(settings);
  }

  /**
   * The token that a client names; empty if it is unknown or has ended.
   *
   * @param user has the token's id as its name
   */
  Optional<DelegationCredential> find(ScramUser user) {
    String id = user.name();
    return token(id)
        .filter(token -> leftMs(token) > 0)
        .map(token ->
            new DelegationCredential(
                token.owner(), credential(user), () -> token(id).map(this::leftMs).orElse(0L)));
  }

  private Optional<DelegationTokenImage> token(String id) {
    return Optional.ofNullable(image.get().security().delegationTokens().get(id));
  }

  private long leftMs(DelegationTokenImage token) {
    return token.expiryMs() - world.clock().wallTimeMillis();
  }

  private ScramCredential credential(ScramUser user) {
    if (known.size() > MAX_KNOWN) {
      known.clear();
    }
    return known.computeIfAbsent(user, this::compute);
  }

  private ScramCredential compute(ScramUser user) {
    Password password = new Password(Base64.getEncoder().encodeToString(tokens.hmac(user.name())));
    return StoredCredentials.credential(
        InitialUsers.credential(user.mechanism(), password, world.randomness()));
  }
}
