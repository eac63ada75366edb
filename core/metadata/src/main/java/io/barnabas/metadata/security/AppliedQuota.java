package io.barnabas.metadata.security;

import io.barnabas.metadata.SecurityImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * The quota that a client has to keep. All clients of the same user and client id share it, as far
 * as these are given.
 *
 * @param key such as producer_byte_rate
 * @param user empty if it is for all users together
 * @param clientId empty if it is for all client ids together
 */
public record AppliedQuota(
    String key, double value, Optional<String> user, Optional<String> clientId) {

  /**
   * Finds the quota in Kafka's order: first the user's own, then the default for users, then a
   * quota that names no user. Within each of these, client ids have the same order.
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

  /** How an entity names its user or client id; the first that is found counts. */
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
