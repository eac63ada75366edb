package io.barnabas.bench.trial;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawReader;
import io.barnabas.bench.client.ScramUser;
import io.barnabas.bench.meter.MetricsPage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * SCRAM, ACLs and quotas on a node of Barnabas, without TLS. The measured clients are an ordinary
 * user among many.
 *
 * @param page the node's metrics, which show whether the quotas count
 */
record AccessProtection(MetricsPage page) implements Protection {
  private static final ScramUser ADMIN = new ScramUser("admin", "password-of-admin");
  private static final ScramUser USER = new ScramUser("bench", "password-of-bench");
  private static final ScramUser STRANGER = new ScramUser("stranger", "password-of-stranger");

  /** Each has ten rules and quotas of its own. */
  private static final int OTHER_USERS = 100;

  private static final int TOPICS_OF_OTHER_USER = 7;

  /** No client of one machine reaches these quotas: 100 GB a second, and 100 threads. */
  private static final List<ClientQuotaAlteration.Op> QUOTAS =
      List.of(
          new ClientQuotaAlteration.Op("producer_byte_rate", 1e11),
          new ClientQuotaAlteration.Op("consumer_byte_rate", 1e11),
          new ClientQuotaAlteration.Op("request_percentage", 1e4));

  /** Kafka's EndToEndLatency names its group so. */
  private static final String GROUP_PREFIX = "test-group-";

  private static final String PROOF_TOPIC = "proof";

  @Override
  public Map<String, String> nodeSettings() {
    return Map.of(
        "listener.security.protocol.map",
        "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
        "sasl.enabled.mechanisms",
        ScramUser.MECHANISM,
        "sasl.mechanism.inter.broker.protocol",
        ScramUser.MECHANISM,
        "listener.name.plaintext.scram-sha-512.sasl.jaas.config",
        ADMIN.jaasConfig(),
        "initial.scram.users",
        Stream.of(ADMIN, USER, STRANGER)
            .map(user -> user.name() + "=" + user.password())
            .collect(Collectors.joining(";")),
        "authorizer.class.name",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users",
        "User:" + ADMIN.name(),
        "http.listener",
        page.listener());
  }

  @Override
  public Endpoint client(InetSocketAddress node) {
    return as(USER, node);
  }

  @Override
  public Endpoint admin(InetSocketAddress node) {
    return as(ADMIN, node);
  }

  private static Endpoint as(ScramUser user, InetSocketAddress node) {
    return new Endpoint(node, Optional.of(user), Map.of());
  }

  @Override
  public void establish(Trial trial) throws Exception {
    List<AclBinding> rules = new ArrayList<>();
    List<ClientQuotaAlteration> quotas = new ArrayList<>();
    rules.add(rule(USER.name(), AclOperation.READ, prefix(ResourceType.GROUP, GROUP_PREFIX)));
    quotas.add(quotasOf(USER.name()));
    for (int i = 0; i < OTHER_USERS; i++) {
      // The prefixes have ten lengths, and each length is one more look-up for a verdict. A node
      // remembers its verdicts, so only a client's first request to a topic pays for that.
      String other = "x".repeat(1 + i % 10) + i / 10;
      rules.addAll(rulesOf(other));
      quotas.add(quotasOf(other));
    }
    try (Admin admin = trial.admin()) {
      admin.createAcls(rules).all().get();
      admin.alterClientQuotas(quotas).all().get();
    }
    trial.createTopic(PROOF_TOPIC, 1, Map.of());
    Protection.requirePlainClientRefused(trial.broker().address());
    requireStrangerRefused(trial.broker().address());
    RawReader.read(trial.client(), PROOF_TOPIC, 1, 1);
    requireQuotasCounted();
    trial.deleteTopic(PROOF_TOPIC);
  }

  @Override
  public void allow(Trial trial, String topic) throws IOException, InterruptedException {
    try (Admin admin = trial.admin()) {
      admin
          .createAcls(
              List.of(
                  rule(USER.name(), AclOperation.READ, topic(topic)),
                  rule(USER.name(), AclOperation.WRITE, topic(topic))))
          .all()
          .get();
    } catch (ExecutionException e) {
      throw new IOException("no rules for " + topic, e);
    }
  }

  private static List<AclBinding> rulesOf(String user) {
    List<AclBinding> rules = new ArrayList<>();
    rules.add(rule(user, AclOperation.READ, prefix(ResourceType.TOPIC, user)));
    rules.add(rule(user, AclOperation.WRITE, prefix(ResourceType.TOPIC, user)));
    rules.add(rule(user, AclOperation.READ, prefix(ResourceType.GROUP, user)));
    for (int i = 0; i < TOPICS_OF_OTHER_USER; i++) {
      rules.add(rule(user, AclOperation.READ, topic("for-" + user + "-" + i)));
    }
    return rules;
  }

  private static AclBinding rule(String user, AclOperation operation, ResourcePattern pattern) {
    return new AclBinding(
        pattern, new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }

  private static ResourcePattern topic(String name) {
    return new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL);
  }

  private static ResourcePattern prefix(ResourceType type, String prefix) {
    return new ResourcePattern(type, prefix, PatternType.PREFIXED);
  }

  private static ClientQuotaAlteration quotasOf(String user) {
    return new ClientQuotaAlteration(
        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)), QUOTAS);
  }

  private static void requireStrangerRefused(InetSocketAddress node) throws IOException {
    try {
      PipelinedProducer.run(as(STRANGER, node), FirstRecord.load(PROOF_TOPIC, 1), 1, 1);
    } catch (PipelinedProducer.RefusedException e) {
      if (e.error() == Errors.TOPIC_AUTHORIZATION_FAILED) {
        return;
      }
      throw e;
    }
    throw new IOException("the node takes records from a user without rights");
  }

  private void requireQuotasCounted() throws IOException {
    String user = "user=\"" + USER.name() + "\"";
    List<String> samples =
        page.lines().stream()
            .filter(line -> line.startsWith("kafka_server_quota_") && line.contains(user))
            .toList();
    for (String resource : List.of("Produce", "Fetch", "Request")) {
      if (samples.stream().noneMatch(line -> line.contains("\"" + resource + "\""))) {
        throw new IOException("the node counts no quota of the kind " + resource + ": " + samples);
      }
    }
  }
}
