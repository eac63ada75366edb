package io.barnabas.metadata.security;

import io.barnabas.metadata.SecurityImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * The quota that applies to a client. All clients with the same user and client ID share it, as far
 * as these are present.
 *
 * @param key the quota's name, such as producer_byte_rate
 * @param user empty if all users share the quota
 * @param clientId empty if all client IDs share the quota
 */
public record AppliedQuota(
    String key, double value, Optional<String> user, Optional<String> clientId) {

  /**
   * Finds the quota that applies to a client, in Kafka's order of precedence: first the user's own,
   * then the default for users, then a quota that names no user. Within each of these, client IDs
   * have the same order.
   */
  public static Optional<AppliedQuota> find(
      SecurityImage security, String key, String user, String clientId) {
    for (Part byUser : Part.values()) {
      for (Part byClientId : Part.values()) {
        Map<String, @Nullable String> entries = new HashMap<>();
        byUser.addTo(entries, ClientQuotaEntity.USER, user);
        byClientId.addTo(entries, ClientQuotaEntity.CLIENT_ID, clientId);
        PMap<String, Double> quotas = security.quotas().get(new ClientQuotaEntity(entries));
        Double value = quotas == null ? null : quotas.get(key);
        if (value != null) {
          return Optional.of(
              new AppliedQuota(key, value, byUser.sharedBy(user), byClientId.sharedBy(clientId)));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * How a quota entity refers to its user or client ID: by name, as the default, or not at all. The
   * constants are in the order of precedence.
   */
  private enum Part {
    NAMED,
    DEFAULT,
    ANY;

    void addTo(Map<String, @Nullable String> entries, String type, String name) {
      if (this != ANY) {
        entries.put(type, this == NAMED ? name : null);
      }
    }

    Optional<String> sharedBy(String name) {
      return this == ANY ? Optional.empty() : Optional.of(name);
    }
  }
}
