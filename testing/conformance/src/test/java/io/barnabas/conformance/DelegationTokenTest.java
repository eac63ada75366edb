package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ArgumentsSource;

/** Delegation tokens with Kafka's admin client and with its tool. One broker serves all steps. */
@ParameterizedClass(name = "{0}")
@ArgumentsSource(WantedSubjects.Kinds.class)
@ExtendWith(NodeLanguage.class)
class DelegationTokenTest {
  private static final long LIMIT_MS = 60_000;
  private static final long HOUR_MS = 3_600_000;
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final String SCRAM =
      "org.apache.kafka.common.security.scram.ScramLoginModule required ";

  private static final Map<String, String> SETTINGS =
      Map.of(
          "listener.security.protocol.map",
          "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
          "sasl.enabled.mechanisms",
          "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
          "sasl.mechanism.inter.broker.protocol",
          "PLAIN",
          "listener.name.plaintext.plain.sasl.jaas.config",
          PLAIN
              + "username=admin password=pw user_admin=pw user_alice=pw user_bob=pw user_carol=pw;",
          "listener.name.plaintext.scram-sha-256.sasl.jaas.config",
          SCRAM + ";",
          "listener.name.plaintext.scram-sha-512.sasl.jaas.config",
          SCRAM + ";",
          "authorizer.class.name",
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users",
          "User:admin;User:ANONYMOUS",
          "delegation.token.secret.key",
          "the secret key");

  private final SubjectKind kind;
  private final Map<String, Admin> clients = new HashMap<>();
  private String servers = "";
  @TempDir Path directory = Path.of("target");

  DelegationTokenTest(SubjectKind kind) {
    this.kind = kind;
  }

  private BrokerProcess start() throws Exception {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Path own = directory.resolve("broker");
    return kind == SubjectKind.BARNABAS
        ? BrokerProcess.barnabas(
            classPaths, own, StartCache.options(classPaths.barnabas(), "-Xmx256m"), SETTINGS)
        : BrokerProcess.kafka(classPaths, own, SETTINGS);
  }

  @Test
  void tokensAreCreatedUsedShownRenewedAndEnded() throws Exception {
    try (BrokerProcess broker = start()) {
      servers = broker.bootstrapServers();
      try {
        DelegationToken token = createWithRenewer();
        authenticatesAsTheOwner(token);
        isShownByAcls(token);
        isRenewedAndEnded(token);
        isCreatedForAnotherOwner();
        expires();
        theToolWorks();
        assertThat(broker.output()).doesNotContain(token.hmacAsBase64String(), "the secret key");
      } finally {
        clients.values().forEach(Admin::close);
      }
    }
  }

  private DelegationToken createWithRenewer() throws Exception {
    DelegationToken token = create("alice", options().renewers(List.of(user("bob"))));
    TokenInformation about = token.tokenInfo();
    assertThat(about.owner()).isEqualTo(user("alice"));
    assertThat(about.tokenRequester()).isEqualTo(user("alice"));
    assertThat(about.expiryTimestamp() - about.issueTimestamp()).isEqualTo(24 * HOUR_MS);
    assertThat(about.maxTimestamp() - about.issueTimestamp()).isEqualTo(7 * 24 * HOUR_MS);
    assertThat(token.hmac()).hasSize(64);
    assertFails(
        as("alice")
            .createDelegationToken(options().renewers(List.of(new KafkaPrincipal("Group", "bob"))))
            .delegationToken(),
        Errors.INVALID_PRINCIPAL_TYPE);
    return token;
  }

  private void authenticatesAsTheOwner(DelegationToken token) throws Exception {
    allow("alice", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
    for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
      try (Admin job = with(mechanism, id(token), token.hmacAsBase64String())) {
        assertThat(job.describeAcls(AclBindingFilter.ANY).values().get()).hasSize(1);
        Errors refusal = Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
        assertFails(job.createDelegationToken().delegationToken(), refusal);
        assertFails(job.describeDelegationToken().delegationTokens(), refusal);
        assertFails(job.renewDelegationToken(token.hmac()).expiryTimestamp(), refusal);
        assertFails(job.expireDelegationToken(token.hmac()).expiryTimestamp(), refusal);
      }
    }
    assertNotAuthenticated(id(token), "wrong");
  }

  private void isShownByAcls(DelegationToken token) throws Exception {
    assertThat(shownTo("alice")).containsExactly(token);
    assertThat(shownTo("bob")).containsExactly(token);
    assertThat(shownTo("carol")).isEmpty();
    assertThat(ofOwners(List.of(user("bob")))).containsExactly(token);
    assertThat(ofOwners(List.of(user("carol")))).isEmpty();
    assertThat(ofOwners(List.of())).isEmpty();
    allow("carol", AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, id(token));
    assertThat(shownTo("carol")).containsExactly(token);
  }

  private void isRenewedAndEnded(DelegationToken token) throws Exception {
    TokenInformation about = token.tokenInfo();
    for (String stranger : List.of("carol", "admin")) {
      assertFails(renew(stranger, token.hmac(), -1), Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
      assertFails(expire(stranger, token.hmac(), -1), Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
    }
    assertFails(renew("alice", new byte[64], -1), Errors.DELEGATION_TOKEN_NOT_FOUND);
    assertFails(expire("alice", new byte[0], -1), Errors.DELEGATION_TOKEN_NOT_FOUND);
    long soonMs = renew("bob", token.hmac(), HOUR_MS).get();
    assertThat(soonMs).isBetween(about.issueTimestamp() + HOUR_MS, about.expiryTimestamp() - 1);
    assertThat(renew("alice", token.hmac(), 48 * HOUR_MS).get())
        .isBetween(about.expiryTimestamp(), about.issueTimestamp() + 48 * HOUR_MS - 1);
    assertThat(expire("bob", token.hmac(), 1_000 * HOUR_MS).get()).isEqualTo(about.maxTimestamp());
    assertThat(expire("bob", token.hmac(), -1).get()).isBetween(about.issueTimestamp(), soonMs);
    Await.until("the token is gone", LIMIT_MS, () -> shownTo("admin").isEmpty());
    assertNotAuthenticated(id(token), token.hmacAsBase64String());
  }

  private void isCreatedForAnotherOwner() throws Exception {
    CreateDelegationTokenOptions forAlice = options().owner(user("alice"));
    assertFails(
        as("bob").createDelegationToken(forAlice).delegationToken(),
        Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    allow("bob", AclOperation.CREATE_TOKENS, ResourceType.USER, "User:alice");
    DelegationToken token = create("bob", forAlice);
    assertThat(token.tokenInfo().owner()).isEqualTo(user("alice"));
    assertThat(token.tokenInfo().tokenRequester()).isEqualTo(user("bob"));
    assertThat(shownTo("bob")).containsExactly(token);
    assertFails(renew("bob", token.hmac(), -1), Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
    assertThat(shownTo("carol")).isEmpty();
    allow("carol", AclOperation.DESCRIBE_TOKENS, ResourceType.USER, "User:alice");
    assertThat(shownTo("carol")).containsExactly(token);
  }

  private void expires() throws Exception {
    DelegationToken token = create("alice", options().maxLifetimeMs(1));
    long endMs = token.tokenInfo().expiryTimestamp();
    assertThat(endMs).isEqualTo(token.tokenInfo().issueTimestamp() + 1);
    Await.until("the token's time is up", LIMIT_MS, () -> System.currentTimeMillis() > endMs);
    assertFails(renew("alice", token.hmac(), -1), Errors.DELEGATION_TOKEN_EXPIRED);
    assertFails(renew("carol", token.hmac(), -1), Errors.DELEGATION_TOKEN_EXPIRED);
    assertFails(expire("alice", token.hmac(), HOUR_MS), Errors.DELEGATION_TOKEN_EXPIRED);
    assertFails(expire("carol", token.hmac(), HOUR_MS), Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
    assertThat(expire("alice", token.hmac(), -1).get()).isGreaterThan(endMs);
  }

  private void theToolWorks() throws Exception {
    String created = tool("--create", "--max-life-time-period", "-1");
    List<KafkaPrincipal> admin = List.of(user("admin"));
    Await.until("the token is there", LIMIT_MS, () -> !ofOwners(admin).isEmpty());
    String hmac = ofOwners(admin).getFirst().hmacAsBase64String();
    assertThat(created).contains(hmac);
    assertThat(tool("--describe", "--owner-principal", "User:admin")).contains(hmac);
    assertThat(tool("--renew", "--renew-time-period", "-1", "--hmac", hmac))
        .contains("Completed renew operation");
    assertThat(tool("--expire", "--expiry-time-period", "-1", "--hmac", hmac))
        .contains("Completed expire operation");
  }

  private String tool(String... arguments) throws Exception {
    Path file =
        Files.write(
            directory.resolve("admin.properties"),
            withPassword("admin").entrySet().stream().map(Object::toString).toList());
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--bootstrap-server", servers, "--command-config", file.toString()));
    Tools.Result result = Tools.run("org.apache.kafka.tools.DelegationTokenCommand", all);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  /** Creates a token, and waits until the broker has it. Kafka's brokers respond before that. */
  private DelegationToken create(String user, CreateDelegationTokenOptions options)
      throws Exception {
    DelegationToken token = as(user).createDelegationToken(options).delegationToken().get();
    Await.until("the token is there", LIMIT_MS, () -> shownTo("admin").contains(token));
    return token;
  }

  private void allow(String user, AclOperation operation, ResourceType type, String name)
      throws Exception {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(type, name, PatternType.LITERAL),
            new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    as("admin").createAcls(List.of(rule)).all().get();
    Await.until(
        "the rule is there",
        LIMIT_MS,
        () -> !as("admin").describeAcls(rule.toFilter()).values().get().isEmpty());
  }

  private List<DelegationToken> shownTo(String user) throws Exception {
    return as(user).describeDelegationToken().delegationTokens().get();
  }

  private List<DelegationToken> ofOwners(List<KafkaPrincipal> owners) throws Exception {
    return as("admin")
        .describeDelegationToken(new DescribeDelegationTokenOptions().owners(owners))
        .delegationTokens()
        .get();
  }

  private KafkaFuture<Long> renew(String user, byte[] hmac, long periodMs) {
    return as(user)
        .renewDelegationToken(hmac, new RenewDelegationTokenOptions().renewTimePeriodMs(periodMs))
        .expiryTimestamp();
  }

  private KafkaFuture<Long> expire(String user, byte[] hmac, long periodMs) {
    return as(user)
        .expireDelegationToken(
            hmac, new ExpireDelegationTokenOptions().expiryTimePeriodMs(periodMs))
        .expiryTimestamp();
  }

  private void assertNotAuthenticated(String id, String hmac) {
    try (Admin job = with("SCRAM-SHA-256", id, hmac)) {
      assertFails(job.describeCluster().nodes(), Errors.SASL_AUTHENTICATION_FAILED);
    }
  }

  private static void assertFails(KafkaFuture<?> result, Errors error) {
    assertThatThrownBy(result::get).hasCauseInstanceOf(error.exception().getClass());
  }

  private Admin as(String user) {
    return clients.computeIfAbsent(user, _ -> Admin.create(withPassword(user)));
  }

  private Map<String, Object> withPassword(String user) {
    return settings("PLAIN", PLAIN + "username=%s password=pw;".formatted(user));
  }

  private Admin with(String mechanism, String id, String hmac) {
    return Admin.create(
        settings(
            mechanism,
            SCRAM + "username=\"%s\" password=\"%s\" tokenauth=true;".formatted(id, hmac)));
  }

  private Map<String, Object> settings(String mechanism, String login) {
    return Map.of(
        "bootstrap.servers", servers,
        "security.protocol", "SASL_PLAINTEXT",
        "sasl.mechanism", mechanism,
        "sasl.jaas.config", login);
  }

  private static CreateDelegationTokenOptions options() {
    return new CreateDelegationTokenOptions();
  }

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }

  private static String id(DelegationToken token) {
    return token.tokenInfo().tokenId();
  }
}
