package io.barnabas.security.credentials;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.security.commands.CreateDelegationToken;
import io.barnabas.security.settings.DelegationTokenSettings;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The settings and the HMACs of delegation tokens, on a node with the secret key. A token's HMAC is
 * its password. It exists only in memory and in responses to clients. Thread-safe.
 */
public final class DelegationTokens {
  public static final int HMAC_BYTES = 64;

  private static final String ALGORITHM = "HmacSHA512";

  /**
   * The size at which the HMAC cache is cleared, since most entries then belong to tokens that no
   * longer exist.
   */
  private static final int MAX_KNOWN = 2 * CreateDelegationToken.MAX_TOKENS;

  private final DelegationTokenSettings settings;

  /** The HMACs by the ids of their tokens. A search for a token compares all of them. */
  private final Map<String, byte[]> known = new ConcurrentHashMap<>();

  public DelegationTokens(DelegationTokenSettings settings) {
    this.settings = settings;
  }

  public DelegationTokenSettings settings() {
    return settings;
  }

  /** Computes the HMAC of a token as Apache Kafka does. */
  public byte[] hmac(String id) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(
          new SecretKeySpec(settings.key().value().getBytes(StandardCharsets.UTF_8), ALGORITHM));
      return mac.doFinal(id.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Each JDK has " + ALGORITHM, e);
    }
  }

  /** The id of the token with this HMAC. Looks at all tokens: not for the control thread. */
  public Optional<String> find(ClusterImage image, byte[] hmac) {
    if (known.size() > MAX_KNOWN) {
      known.clear();
    }
    // The comparison takes the same time wherever the HMACs differ.
    return image.security().delegationTokens().keySet().stream()
        .filter(id -> MessageDigest.isEqual(known.computeIfAbsent(id, this::hmac), hmac))
        .findFirst();
  }

  /**
   * Returns the audit log's name for the token with this HMAC. It contains the token's ID, never
   * the HMAC.
   */
  public String name(ClusterImage image, byte[] hmac) {
    return "delegation token " + find(image, hmac).orElse("(unknown)");
  }
}
