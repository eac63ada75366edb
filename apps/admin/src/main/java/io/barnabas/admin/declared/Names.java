package io.barnabas.admin.declared;

import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.mirror.commands.MirrorRules;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** The rules for names that applying and exporting share. */
public final class Names {
  private static final String USER = "User:";

  private Names() {}

  /** Whether the cluster keeps its own state in a topic. A file cannot declare such a topic. */
  public static boolean isInternalTopic(String topic) {
    return MirrorRules.isInternal(topic) || topic.equals(SchemasProtection.TOPIC);
  }

  /** Whether a topic's setting belongs to the moves of replicas, which set and remove it. */
  public static boolean isThrottle(String setting) {
    return setting.endsWith(".replication.throttled.replicas");
  }

  public static String principalOfUser(String user) {
    return USER + user;
  }

  static Optional<String> userOf(String principal) {
    return principal.startsWith(USER)
        ? Optional.of(principal.substring(USER.length()))
        : Optional.empty();
  }

  /** The key in the section users of the user for which a quota is, if it is for one by name. */
  public static Optional<String> userOf(ClientQuotaEntity entity) {
    return Optional.ofNullable(entity.entries().get(ClientQuotaEntity.USER)).map(Names::ofUser);
  }

  /** The key in the section users of a user that SCRAM or a quota names. */
  public static String ofUser(String user) {
    return ofPrincipal(principalOfUser(user));
  }

  /** A principal's key in the section users. It has no type if that is unambiguous. */
  public static String ofPrincipal(String principal) {
    return userOf(principal).filter(it -> !it.isEmpty() && !it.contains(":")).orElse(principal);
  }
}
