package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.AclProbes.Probe;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks Apache Kafka with its StandardAuthorizer and Barnabas the same requests under the same
 * access rules: both refuse the same ones with the same errors, and show the same lists.
 */
@Tag("soak")
class AclEnforcementTest {
  private static final String TOPIC = "acl-topic";
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\""
          + " password=\"admin\" user_admin=\"admin\" user_client=\"client\";";
  private static final int MAX_WAIT_MS = 60_000;

  /** One of so many is in the part: it has all resource types, and rules that allow and deny. */
  private static final int PART = 11;

  /**
   * Barnabas serves APIs with this in their name only to nodes. In Kafka, ClusterAction is enough.
   */
  private static final String NODES_ONLY = "ShareGroupState";

  private static final Map<String, String> SETTINGS =
      Map.of(
          "listener.security.protocol.map",
          "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
          // Without it, Kafka does not authenticate to its own share coordinator.
          "inter.broker.listener.name",
          "PLAINTEXT",
          "sasl.enabled.mechanisms",
          "PLAIN",
          "sasl.mechanism.inter.broker.protocol",
          "PLAIN",
          "listener.name.plaintext.plain.sasl.jaas.config",
          LOGIN,
          "authorizer.class.name",
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users",
          "User:admin;User:ANONYMOUS");

  @TempDir private Path directory = Path.of("target");

  /** What each request came to, by the access rules and then by the request. */
  private final Map<String, Map<String, String>> expected = new TreeMap<>();

  /** All of them if the property acls.all is set; otherwise a part, which takes less time. */
  private static List<List<AclBinding>> rules() {
    List<List<AclBinding>> all = allRules();
    return Boolean.getBoolean("acls.all")
        ? all
        : IntStream.range(0, all.size()).filter(i -> i % PART == 0).mapToObj(all::get).toList();
  }

  private static List<List<AclBinding>> allRules() {
    Map<ResourceType, String> names =
        Map.of(
            ResourceType.TOPIC,
            TOPIC,
            ResourceType.GROUP,
            AclProbes.GROUP,
            ResourceType.TRANSACTIONAL_ID,
            AclProbes.TRANSACTION,
            ResourceType.CLUSTER,
            "kafka-cluster");
    List<List<AclBinding>> cases = new ArrayList<>();
    cases.add(List.of());
    new TreeMap<>(names)
        .forEach((type, name) -> {
          for (AclOperation operation : AclOperation.values()) {
            if (operation.code() > AclOperation.ANY.code()) {
              cases.add(List.of(allow(type, name, PatternType.LITERAL, operation)));
            }
          }
          AclBinding all = allow(type, "*", PatternType.LITERAL, AclOperation.ALL);
          cases.add(List.of(all));
          cases.add(List.of(allow(type, "acl", PatternType.PREFIXED, AclOperation.ALL)));
          cases.add(List.of(allow(type, "other", PatternType.PREFIXED, AclOperation.ALL)));
          for (AclOperation operation :
              List.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE)) {
            cases.add(List.of(all, deny(type, name, PatternType.LITERAL, operation)));
            cases.add(List.of(all, deny(type, "acl", PatternType.PREFIXED, operation)));
            cases.add(List.of(all, deny(type, "*", PatternType.LITERAL, operation)));
          }
        });
    cases.add(
        new TreeSet<>(names.keySet())
            .stream()
                .map(type -> allow(type, "*", PatternType.LITERAL, AclOperation.ALL))
                .toList());
    return cases;
  }

  /** Most requests of share groups need an operation on the group and another on the topic. */
  private static List<List<AclBinding>> shareGroupRules() {
    List<List<AclBinding>> cases = new ArrayList<>();
    for (AclOperation onGroup :
        List.of(AclOperation.DESCRIBE, AclOperation.READ, AclOperation.DELETE)) {
      for (AclOperation onTopic :
          List.of(AclOperation.CREATE, AclOperation.DESCRIBE, AclOperation.READ)) {
        cases.add(
            List.of(
                allow(ResourceType.GROUP, ShareAclProbes.GROUP, PatternType.LITERAL, onGroup),
                allow(ResourceType.TOPIC, "acl", PatternType.PREFIXED, onTopic)));
      }
    }
    cases.add(
        List.of(allow(ResourceType.CLUSTER, "", PatternType.LITERAL, AclOperation.CLUSTER_ACTION)));
    return cases;
  }

  private static AclBinding allow(
      ResourceType type, String name, PatternType pattern, AclOperation operation) {
    return rule(type, name, pattern, operation, AclPermissionType.ALLOW);
  }

  private static AclBinding deny(
      ResourceType type, String name, PatternType pattern, AclOperation operation) {
    return rule(type, name, pattern, operation, AclPermissionType.DENY);
  }

  private static AclBinding rule(
      ResourceType type,
      String name,
      PatternType pattern,
      AclOperation operation,
      AclPermissionType permission) {
    boolean isCluster = type == ResourceType.CLUSTER;
    return new AclBinding(
        new ResourcePattern(
            type, isCluster ? "kafka-cluster" : name, isCluster ? PatternType.LITERAL : pattern),
        new AccessControlEntry("User:client", "*", operation, permission));
  }

  @Test
  void bothBrokersRefuseAndShowTheSame() throws Exception {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Set<ApiKeys> served;
    Map<String, Map<String, String>> found;
    try (BrokerProcess barnabas =
        BrokerProcess.barnabas(
            classPaths,
            directory.resolve("barnabas"),
            StartCache.options(classPaths.barnabas(), "-Xmx512m"),
            SETTINGS)) {
      served = served(barnabas);
      found = ask(barnabas, served);
    }
    try (BrokerProcess kafka =
        BrokerProcess.kafka(classPaths, directory.resolve("kafka"), Subject.KAFKA_JVM, SETTINGS)) {
      expected.putAll(ask(kafka, served));
    }
    List<String> differences = new ArrayList<>();
    expected.forEach((rules, outcomes) ->
        outcomes.forEach((probe, outcome) -> {
          String other = Objects.requireNonNull(found.get(rules)).get(probe);
          String wanted =
              probe.contains(NODES_ONLY) ? "{CLUSTER_AUTHORIZATION_FAILED=1} []" : outcome;
          if (!wanted.equals(other)) {
            differences.add("%s with %s: %s, not %s".formatted(probe, rules, other, wanted));
          }
        }));
    assertThat(Objects.requireNonNull(expected.get("[]")).values())
        .as("without rules")
        .anyMatch(outcome -> outcome.contains("TOPIC_AUTHORIZATION_FAILED"));
    assertThat(differences).isEmpty();
  }

  private static Map<String, Object> admin(BrokerProcess broker) {
    return Map.of(
        "bootstrap.servers",
        broker.bootstrapServers(),
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "PLAIN",
        "sasl.jaas.config",
        LOGIN);
  }

  private static RawClient client(BrokerProcess broker) throws IOException {
    RawClient client = RawClient.connect(broker.address());
    client.call(
        ApiKeys.SASL_HANDSHAKE,
        1,
        new SaslHandshakeRequestData().setMechanism("PLAIN"),
        SaslHandshakeResponseData.class);
    SaslAuthenticateResponseData response =
        client.call(
            ApiKeys.SASL_AUTHENTICATE,
            2,
            new SaslAuthenticateRequestData()
                .setAuthBytes("\0client\0client".getBytes(StandardCharsets.UTF_8)),
            SaslAuthenticateResponseData.class);
    assertThat(response.errorCode()).isZero();
    return client;
  }

  private static Set<ApiKeys> served(BrokerProcess broker) throws IOException {
    Set<ApiKeys> served = new TreeSet<>();
    try (RawClient client = client(broker)) {
      client
          .call(
              ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiVersionsResponseData.class)
          .apiKeys()
          .forEach(api -> served.add(ApiKeys.forId(api.apiKey())));
    }
    return served;
  }

  private static Map<String, Map<String, String>> ask(BrokerProcess broker, Set<ApiKeys> served)
      throws Exception {
    Map<String, Map<String, String>> outcomes = new HashMap<>();
    try (Admin admin = Admin.create(admin(broker));
        RawClient client = client(broker)) {
      Uuid id = admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).topicId(TOPIC).get();
      Subject.Topic topic = new Subject.Topic(TOPIC, id);
      commit(admin, topic);
      beginTransactions(broker);
      createShareGroup(admin, topic);
      List<Probe> probes = new ArrayList<>(AclProbes.of(topic));
      probes.addAll(ShareAclProbes.of(topic));
      List<List<AclBinding>> general = rules();
      Set<List<AclBinding>> cases = new LinkedHashSet<>(general);
      cases.addAll(shareGroupRules());
      for (List<AclBinding> rules : cases) {
        replaceRules(admin, rules);
        Map<String, String> byProbe = new TreeMap<>();
        for (Probe probe : general.contains(rules) ? probes : ShareAclProbes.of(topic)) {
          if (served.contains(probe.api())) {
            ApiMessage response =
                client.call(probe.api(), probe.version(), probe.request(), ApiMessage.class);
            byProbe.put(probe.name(), outcome(probe, response));
          }
        }
        outcomes.put(rules.toString(), byProbe);
      }
    }
    return outcomes;
  }

  /** The group exists from then on. */
  private static void commit(Admin admin, Subject.Topic topic) throws Exception {
    long deadline = System.currentTimeMillis() + MAX_WAIT_MS;
    while (true) {
      try {
        admin
            .alterConsumerGroupOffsets(
                AclProbes.GROUP, Map.of(AclProbes.partition(topic), new OffsetAndMetadata(0)))
            .all()
            .get();
        return;
      } catch (ExecutionException e) {
        // The coordinator's topic comes into being first.
        if (System.currentTimeMillis() > deadline) {
          throw e;
        }
      }
    }
  }

  /** Kafka may give up before the share coordinator's topic has come into being. */
  private static void createShareGroup(Admin admin, Subject.Topic topic) throws Exception {
    Until.holds(
        "the share group has an offset",
        MAX_WAIT_MS,
        () -> {
          admin
              .alterShareGroupOffsets(ShareAclProbes.GROUP, Map.of(AclProbes.partition(topic), 0L))
              .all()
              .get();
          return true;
        });
  }

  /** The transactional id exists from then on. */
  private static void beginTransactions(BrokerProcess broker) {
    Map<String, Object> config = new HashMap<>(admin(broker));
    config.put("transactional.id", AclProbes.TRANSACTION);
    StringSerializer strings = new StringSerializer();
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(config, strings, strings)) {
      producer.initTransactions();
    }
  }

  private static void replaceRules(Admin admin, List<AclBinding> rules) throws Exception {
    admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    admin.createAcls(rules).all().get();
    long deadline = System.currentTimeMillis() + MAX_WAIT_MS;
    Collection<AclBinding> now = admin.describeAcls(AclBindingFilter.ANY).values().get();
    while (!Set.copyOf(now).equals(Set.copyOf(rules))) {
      assertThat(System.currentTimeMillis()).as("the rules are in effect").isLessThan(deadline);
      now = admin.describeAcls(AclBindingFilter.ANY).values().get();
    }
  }

  /** The refusals in a response, and what it shows of the resources; no other errors. */
  private static String outcome(Probe probe, ApiMessage response) {
    short version = (short) probe.version();
    ObjectSerializationCache cache = new ObjectSerializationCache();
    ByteBuffer bytes = ByteBuffer.allocate(response.size(cache, version));
    response.write(new ByteBufferAccessor(bytes), cache, version);
    Map<Errors, Integer> refusals =
        new TreeMap<>(
            AbstractResponse.parseResponse(
                    probe.api(), new ByteBufferAccessor(bytes.flip()), version)
                .errorCounts());
    refusals.keySet().removeIf(error -> !error.name().endsWith("AUTHORIZATION_FAILED"));
    return refusals + " " + shown(response);
  }

  private static String shown(ApiMessage response) {
    List<String> shown = new ArrayList<>();
    switch (response) {
      case MetadataResponseData metadata -> {
        metadata
            .topics()
            .forEach(
                t -> shown.add(t.name() + t.errorCode() + bits(t.topicAuthorizedOperations())));
        shown.add(bits(metadata.clusterAuthorizedOperations()));
      }
      case DescribeTopicPartitionsResponseData topics ->
          topics
              .topics()
              .forEach(
                  t -> shown.add(t.name() + t.errorCode() + bits(t.topicAuthorizedOperations())));
      case DescribeClusterResponseData cluster ->
          shown.add(bits(cluster.clusterAuthorizedOperations()));
      case DescribeGroupsResponseData groups ->
          groups.groups().forEach(g -> shown.add(g.groupId() + bits(g.authorizedOperations())));
      case ListGroupsResponseData groups -> groups.groups().forEach(g -> shown.add(g.groupId()));
      case ListTransactionsResponseData transactions ->
          transactions.transactionStates().forEach(t -> shown.add(t.transactionalId()));
      case ShareGroupDescribeResponseData groups ->
          groups.groups().forEach(g -> shown.add(g.groupId() + bits(g.authorizedOperations())));
      case DescribeShareGroupOffsetsResponseData offsets ->
          offsets
              .groups()
              .getFirst()
              .topics()
              .forEach(t -> shown.add(t.topicName() + t.partitions().getFirst().errorCode()));
      case ShareFetchResponseData fetched ->
          fetched.responses().stream()
              .flatMap(t -> t.partitions().stream())
              .filter(p -> p.acknowledgeErrorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code())
              .forEach(p -> shown.add("no acknowledgements in " + p.partitionIndex()));
      default -> {}
    }
    shown.removeIf(each -> each.startsWith("__"));
    return new TreeSet<>(shown).toString();
  }

  private static String bits(int operations) {
    return ":" + Integer.toBinaryString(operations);
  }
}
