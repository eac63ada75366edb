package io.barnabas.conformance.takeover;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.jspecify.annotations.Nullable;

/** A user with ACLs and a delegation token, and a quota. */
final class Rights {
  static final String ALLOWED = "ordinary";
  static final String DENIED = "orders-denied";
  private static final String USER = "alice";

  private final TakeoverCluster cluster;
  private final KafkaRelease release;
  private Optional<DelegationToken> token = Optional.empty();

  Rights(TakeoverCluster cluster, KafkaRelease release) {
    this.cluster = cluster;
    this.release = release;
  }

  /** What the brokers' files need. */
  static Map<String, String> settings(KafkaRelease release) {
    Map<String, String> settings = new HashMap<>();
    settings.put(
        "authorizer.class.name",
        release.hasZooKeeper()
            ? "kafka.security.authorizer.AclAuthorizer"
            : "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:ANONYMOUS");
    if (hasScram(release)) {
      settings.put("delegation.token.secret.key", "a key of the tests");
    } else {
      settings.put("sasl.enabled.mechanisms", ClientAccess.SCRAM + "," + ClientAccess.PLAIN);
      settings.put(
          "listener.name.sasl_plaintext.plain.sasl.jaas.config",
          ClientAccess.plainJaas(List.of(USER)));
    }
    return settings;
  }

  /** Without it there are no tokens either. */
  private static boolean hasScram(KafkaRelease release) {
    return release != KafkaRelease.KRAFT_3_3;
  }

  void grant(Admin admin) throws Exception {
    admin
        .createAcls(
            List.of(
                acl("ord", PatternType.PREFIXED, AclPermissionType.ALLOW),
                acl(DENIED, PatternType.LITERAL, AclPermissionType.DENY)))
        .all()
        .get();
    Map<String, @Nullable String> anyClient =
        new HashMap<>(Map.of(ClientQuotaEntity.USER, "CN=a b"));
    anyClient.put(ClientQuotaEntity.CLIENT_ID, null);
    var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5_000_000.0));
    admin
        .alterClientQuotas(
            List.of(new ClientQuotaAlteration(new ClientQuotaEntity(anyClient), rate)))
        .all()
        .get();
    if (hasScram(release)) {
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion(USER, scram, ClientAccess.passwordOf(USER))))
          .all()
          .get();
      Until.holds("the user has a token", this::createToken);
    }
  }

  private boolean createToken() throws InterruptedException, ExecutionException {
    try (Admin own = asUser().admin()) {
      token = Optional.of(own.createDelegationToken().delegationToken().get());
      return true;
    }
  }

  private static AclBinding acl(String topic, PatternType pattern, AclPermissionType permission) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, pattern),
        new AccessControlEntry("User:" + USER, "*", AclOperation.WRITE, permission));
  }

  private ClientAccess asUser() {
    String mechanism = hasScram(release) ? ClientAccess.SCRAM : ClientAccess.PLAIN;
    return ClientAccess.withLogin(
        cluster.saslServers(), mechanism, USER, ClientAccess.passwordOf(USER));
  }

  /** With the password and with the token. Each writes one record. */
  void assertEnforced() throws Exception {
    assertEnforced(Map.of());
    if (token.isPresent()) {
      String jaas =
          ("org.apache.kafka.common.security.scram.ScramLoginModule required"
                  + " username=\"%s\" password=\"%s\" tokenauth=true;")
              .formatted(token.get().tokenInfo().tokenId(), token.get().hmacAsBase64String());
      assertEnforced(Map.of("sasl.jaas.config", jaas));
    }
  }

  private void assertEnforced(Map<String, String> login) throws Exception {
    Map<String, String> settings = new HashMap<>(login);
    settings.put("max.block.ms", "240000");
    settings.put("reconnect.backoff.max.ms", "100");
    try (var own = asUser().producer(settings)) {
      for (String topic : List.of(DENIED, Applications.PAYMENTS)) {
        assertThatThrownBy(() -> own.send(Applications.record(topic, "denied")).get())
            .hasCauseInstanceOf(TopicAuthorizationException.class);
      }
      own.send(Applications.record(ALLOWED, "allowed by a prefix")).get();
    }
  }
}
