package io.barnabas.takeover.source;

import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.source.KafkaMetadata.Security;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;

/** Reads the ACLs, quotas, SCRAM credentials and delegation tokens from ZooKeeper. For one use. */
final class ZooKeeperSecurity {
  /**
   * The znode name that stands for the default entity, in place of the name of a broker, user,
   * client or address.
   */
  static final String DEFAULT = "<default>";

  private final Znodes znodes;
  private final Findings findings;
  private final List<AclBinding> acls = new ArrayList<>();
  private final Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
  private final Map<ScramUser, StoredScramCredential> credentials = new HashMap<>();

  ZooKeeperSecurity(Znodes znodes, Findings findings) {
    this.znodes = znodes;
    this.findings = findings;
  }

  Security read() throws IOException {
    readAcls("/kafka-acl", PatternType.LITERAL);
    for (String pattern : znodes.children("/kafka-acl-extended")) {
      readAcls(
          "/kafka-acl-extended/" + pattern,
          PatternType.fromString(pattern.toUpperCase(Locale.ROOT)));
    }
    for (String user : znodes.children("/config/users")) {
      readEntity("users/" + user, Map.of(ClientQuotaEntity.USER, user));
      for (String client : znodes.children("/config/users/" + user + "/clients")) {
        readEntity(
            "users/%s/clients/%s".formatted(user, client),
            Map.of(ClientQuotaEntity.USER, user, ClientQuotaEntity.CLIENT_ID, client));
      }
    }
    for (String client : znodes.children("/config/clients")) {
      readEntity("clients/" + client, Map.of(ClientQuotaEntity.CLIENT_ID, client));
    }
    for (String address : znodes.children("/config/ips")) {
      readEntity("ips/" + address, Map.of(ClientQuotaEntity.IP, address));
    }
    return new Security(acls, quotas, credentials, tokens());
  }

  private void readAcls(String root, PatternType pattern) throws IOException {
    for (String type : znodes.children(root)) {
      String path = root + "/" + type;
      for (String name : znodes.children(path)) {
        readAcls(path, SecurityUtils.resourceType(type), name, pattern);
      }
    }
  }

  /**
   * Reads the ACLs of one resource, and recursively those of child znodes, which are resources with
   * a slash in their name.
   */
  private void readAcls(String root, ResourceType type, String name, PatternType pattern)
      throws IOException {
    String path = root + "/" + name;
    for (Znodes.Acl acl :
        znodes.read(path, Znodes.Acls.class, 1).map(Znodes.Acls::acls).orElse(List.of())) {
      try {
        acls.add(
            new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(
                    acl.principal(),
                    acl.host(),
                    SecurityUtils.operation(acl.operation()),
                    SecurityUtils.permissionType(acl.permissionType()))));
      } catch (IllegalArgumentException e) {
        findings.obstacle(
            "An ACL in the znode %s cannot be imported: %s. Delete or correct it in Kafka."
                .formatted(path, e.getMessage()));
      }
    }
    for (String child : znodes.children(path)) {
      readAcls(root, type, name + "/" + child, pattern);
    }
  }

  private void readEntity(String path, Map<String, String> sanitized) throws IOException {
    Map<String, @Nullable String> names = new HashMap<>();
    sanitized.forEach(
        (type, name) -> names.put(type, name.equals(DEFAULT) ? null : Sanitizer.desanitize(name)));
    for (Map.Entry<String, String> each : znodes.config(path).entrySet()) {
      ScramMechanism mechanism = ScramMechanism.fromMechanismName(each.getKey());
      String user = names.get(ClientQuotaEntity.USER);
      try {
        if (mechanism != ScramMechanism.UNKNOWN && user != null) {
          credentials.put(new ScramUser(user, mechanism), credential(each.getValue()));
        } else {
          quotas
              .computeIfAbsent(new ClientQuotaEntity(names), _ -> new TreeMap<>())
              .put(each.getKey(), Double.valueOf(each.getValue()));
        }
      } catch (IllegalArgumentException _) {
        // The exception's message is left out, because it may contain a secret key.
        findings.obstacle(
            "The value of %s in the znode /config/%s is invalid. Delete or correct it in Kafka."
                .formatted(each.getKey(), path));
      }
    }
  }

  private static StoredScramCredential credential(String text) {
    ScramCredential keys = ScramCredentialUtils.credentialFromString(text);
    return new StoredScramCredential(
        keys.salt(), keys.storedKey(), keys.serverKey(), keys.iterations());
  }

  private List<TokenInformation> tokens() throws IOException {
    List<TokenInformation> tokens = new ArrayList<>();
    for (String id : znodes.children("/delegation_token/tokens")) {
      znodes
          .read("/delegation_token/tokens/" + id, Znodes.Token.class, 3)
          .map(ZooKeeperSecurity::token)
          .ifPresent(tokens::add);
    }
    return tokens;
  }

  private static TokenInformation token(Znodes.Token token) {
    return new TokenInformation(
        token.tokenId(),
        principal(token.owner()),
        principal(token.tokenRequester().orElse(token.owner())),
        token.renewers().stream().map(ZooKeeperSecurity::principal).toList(),
        token.issueTimestamp(),
        token.maxTimestamp(),
        token.expiryTimestamp());
  }

  private static KafkaPrincipal principal(String sanitized) {
    return SecurityUtils.parseKafkaPrincipal(Sanitizer.desanitize(sanitized));
  }
}
