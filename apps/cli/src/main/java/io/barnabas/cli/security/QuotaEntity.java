package io.barnabas.cli.security;

import io.barnabas.admin.InvalidArgumentException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which clients a quota is for. */
final class QuotaEntity {
  @Option(names = "--user", paramLabel = "NAME", description = "For this user.")
  private @Nullable String user;

  @Option(names = "--default-user", description = "For each user without a quota of its own.")
  private boolean isDefaultUser;

  @Option(
      names = "--client-id",
      paramLabel = "ID",
      description = "For clients with this client.id.")
  private @Nullable String clientId;

  @Option(
      names = "--default-client-id",
      description = "For each client.id without a quota of its own.")
  private boolean isDefaultClientId;

  @Option(
      names = "--ip",
      paramLabel = "ADDRESS",
      description = "For connections from this address.")
  private @Nullable String ip;

  @Option(names = "--default-ip", description = "For each address without a quota of its own.")
  private boolean isDefaultIp;

  /**
   * The entity that the options name.
   *
   * @throws InvalidArgumentException if they name none, or contradict each other
   */
  ClientQuotaEntity toEntity() {
    Map<String, @Nullable String> parts = new HashMap<>();
    add(parts, ClientQuotaEntity.USER, user, isDefaultUser);
    add(parts, ClientQuotaEntity.CLIENT_ID, clientId, isDefaultClientId);
    add(parts, ClientQuotaEntity.IP, ip, isDefaultIp);
    if (parts.isEmpty()) {
      throw new InvalidArgumentException(
          "Say for which clients, such as with --user or --client-id.");
    }
    return new ClientQuotaEntity(parts);
  }

  /**
   * Adds one component (user, client ID or IP) to a quota entity if its options were given. The
   * default entity gets a null name, as in Kafka's protocol.
   */
  private static void add(
      Map<String, @Nullable String> parts, String type, @Nullable String name, boolean isDefault) {
    if (name != null && isDefault) {
      throw new InvalidArgumentException(
          "Give --%s or --default-%s, not both.".formatted(type, type));
    }
    if (name != null || isDefault) {
      parts.put(type, name);
    }
  }
}
