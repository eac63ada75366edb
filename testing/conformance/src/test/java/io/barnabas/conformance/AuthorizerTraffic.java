package io.barnabas.conformance;

import static io.barnabas.conformance.AuthorizerProbes.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.AclProbes.Probe;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends all {@link AuthorizerProbes} to each node, as each user of the {@link RecordingAuthorizer}.
 * Until it is closed, it keeps the groups' members and the open transaction that the probes name.
 */
final class AuthorizerTraffic implements AutoCloseable {
  private static final List<String> USERS = List.of("A", "B", "C", "D");
  private static final String LONG_MS = "900000";
  private static final Duration POLL = Duration.ofMillis(100);

  private final List<BrokerProcess> nodes;
  private final Map<String, Object> ofAdmin;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final Map<Integer, String> namesByCorrelationId = new HashMap<>();
  private final Set<ApiKeys> sent = EnumSet.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

  AuthorizerTraffic(List<BrokerProcess> nodes) {
    this.nodes = nodes;
    ofAdmin =
        PluginSubjects.client(nodes.getFirst().bootstrapServers(), "PLAIN", jaasText(nodes.size()));
  }

  /** Returns a JAAS text that logs in as the administrator, and accepts all users. */
  static String jaasText(int nodes) {
    StringBuilder text = new StringBuilder(PlainLoginModule.class.getName());
    String password = ClientAccess.passwordOf("admin");
    text.append(
        " required username=admin password=\"%1$s\" user_admin=\"%1$s\"".formatted(password));
    for (int node = 1; node <= nodes; node++) {
      for (String user : USERS) {
        String name = user + "@" + node;
        text.append(" \"user_%s\"=\"%s\"".formatted(name, ClientAccess.passwordOf(name)));
      }
    }
    return text + ";";
  }

  /** Returns the name that a user gives to the resources which it creates and deletes. */
  static String ownName(String user) {
    return "own-" + user.replace('@', '-');
  }

  /** Returns the name of a request. All connections send the same requests in the same order. */
  String nameOf(int correlationId) {
    return namesByCorrelationId.getOrDefault(correlationId, "no request of the client");
  }

  /** Returns the APIs that the nodes serve to clients, and that {@link #send} has not used. */
  Set<ApiKeys> unusedApis() throws IOException {
    try (RawClient client = RawClient.connect(nodes.getFirst().address())) {
      return client
          .call(
              ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiVersionsResponseData.class)
          .apiKeys()
          .stream()
          .map(api -> ApiKeys.forId(api.apiKey()))
          // The APIs of Kafka's controllers are for nodes, which are super users.
          .filter(api -> api.inScope(ListenerType.BROKER) && !sent.contains(api))
          .collect(Collectors.toSet());
    }
  }

  void send() throws Exception {
    Admin admin = keep(Admin.create(ofAdmin));
    Subject.Topic topic = new Subject.Topic(TOPICS.getFirst(), create(admin, TOPICS).getFirst());
    createState(admin, AclProbes.partition(topic));
    String id = AuthorizerProbes.TRANSACTION;
    long producerId = admin.describeTransactions(List.of(id)).description(id).get().producerId();
    Map<String, RawClient> clients = new LinkedHashMap<>();
    for (int node = 1; node <= nodes.size(); node++) {
      for (String user : USERS) {
        RawClient client = keep(RawClient.connect(nodes.get(node - 1).address()));
        RawSasl.plain(client, user + "@" + node);
        clients.put(user + "@" + node, client);
        send(client, AuthorizerProbes.harmless(topic, producerId));
      }
    }
    List<String> names = clients.keySet().stream().map(AuthorizerTraffic::ownName).toList();
    List<Uuid> ids = create(admin, names);
    for (var client : clients.entrySet()) {
      String own = ownName(client.getKey());
      send(client.getValue(), AuthorizerProbes.changing(own, ids.get(names.indexOf(own))));
    }
  }

  private void send(RawClient client, List<Probe> probes) throws IOException {
    for (Probe probe : probes) {
      int correlationId = client.send(probe.api(), probe.version(), probe.request());
      namesByCorrelationId.put(correlationId, probe.name());
      sent.add(probe.api());
      client.receive(probe.api(), probe.version());
    }
  }

  /** Creates topics, and returns their IDs once every node knows them. */
  private List<Uuid> create(Admin admin, List<String> names) throws Exception {
    var created =
        admin.createTopics(names.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList());
    List<Uuid> ids = new ArrayList<>();
    for (String name : names) {
      ids.add(created.topicId(name).get());
    }
    var request = new MetadataRequest.Builder(names, false).build().data();
    for (BrokerProcess node : nodes) {
      try (RawClient client = connectAsAdmin(node)) {
        Until.holds(
            "each node knows the topics",
            () ->
                client
                    .call(ApiKeys.METADATA, 12, request, MetadataResponseData.class)
                    .topics()
                    .stream()
                    .allMatch(each -> each.errorCode() == 0));
      }
    }
    return ids;
  }

  private static RawClient connectAsAdmin(BrokerProcess node) throws IOException {
    RawClient client = RawClient.connect(node.address());
    RawSasl.plain(client, "admin");
    return client;
  }

  private void createState(Admin admin, TopicPartition partition) throws Exception {
    // The first attempts may fail while the coordinators' topics are being created.
    var offsets = Map.of(partition, new OffsetAndMetadata(0));
    retry(() -> admin.alterConsumerGroupOffsets(AclProbes.GROUP, offsets).all().get());
    retry(() ->
        admin.alterShareGroupOffsets(ShareAclProbes.GROUP, Map.of(partition, 0L)).all().get());
    var strings = new StringSerializer();
    // Other probes name the producer ID 0, so the open transaction must not get it.
    try (var first = new KafkaProducer<>(ofAdmin, strings, strings)) {
      first.send(new ProducerRecord<>(TOPICS.getLast(), "first")).get();
    }
    var transactional =
        with(
            Map.of(
                "transactional.id",
                AuthorizerProbes.TRANSACTION,
                "transaction.timeout.ms",
                LONG_MS));
    var producer = keep(new KafkaProducer<>(transactional, strings, strings));
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(TOPICS.getLast(), "open")).get();
    admin.createDelegationToken().delegationToken().get();
    joinGroups(admin);
    for (BrokerProcess node : nodes) {
      Until.holds("each node knows the token", () -> !describeTokensAt(node).tokens().isEmpty());
    }
  }

  private static DescribeDelegationTokenResponseData describeTokensAt(BrokerProcess node)
      throws IOException {
    try (RawClient client = connectAsAdmin(node)) {
      return client.call(
          ApiKeys.DESCRIBE_DELEGATION_TOKEN,
          3,
          new DescribeDelegationTokenRequestData().setOwners(null),
          DescribeDelegationTokenResponseData.class);
    }
  }

  private void joinGroups(Admin admin) throws Exception {
    var strings = new StringDeserializer();
    var ofConsumer =
        with(
            Map.of(
                "group.id",
                AuthorizerProbes.CONSUMERS,
                "group.protocol",
                "consumer",
                "max.poll.interval.ms",
                LONG_MS));
    var consumer = keep(new KafkaConsumer<>(ofConsumer, strings, strings));
    consumer.subscribe(TOPICS);
    var ofWorker =
        with(Map.of("group.id", AuthorizerProbes.WORKERS, "max.poll.interval.ms", LONG_MS));
    var worker = keep(new KafkaShareConsumer<>(ofWorker, strings, strings));
    worker.subscribe(TOPICS);
    Until.holds(
        "the members have all partitions",
        () -> {
          consumer.poll(POLL);
          worker.poll(POLL);
          var workers = admin.describeShareGroups(List.of(AuthorizerProbes.WORKERS)).all().get();
          return consumer.assignment().size() == TOPICS.size()
              && workers.values().stream()
                  .flatMap(group -> group.members().stream())
                  .anyMatch(each -> each.assignment().topicPartitions().size() == TOPICS.size());
        });
    var join = AuthorizerProbes.joinStreams(AuthorizerProbes.STREAMS, List.of());
    List<Short> errors = new ArrayList<>();
    for (BrokerProcess node : nodes) {
      try (RawClient client = connectAsAdmin(node)) {
        errors.add(
            client
                .call(
                    ApiKeys.STREAMS_GROUP_HEARTBEAT,
                    0,
                    join,
                    StreamsGroupHeartbeatResponseData.class)
                .errorCode());
      }
    }
    assertThat(errors).as("the coordinator accepts the streams member").contains((short) 0);
  }

  private static void retry(Callable<?> request) throws Exception {
    Until.holds(
        "a coordinator accepts a change",
        () -> {
          request.call();
          return true;
        });
  }

  private Map<String, Object> with(Map<String, String> more) {
    Map<String, Object> all = new HashMap<>(ofAdmin);
    all.putAll(more);
    return all;
  }

  private <T extends AutoCloseable> T keep(T client) {
    opened.add(client);
    return client;
  }

  @Override
  public void close() throws IOException {
    for (AutoCloseable each : opened.reversed()) {
      try {
        each.close();
      } catch (Exception e) {
        throw new IOException("A client could not be closed", e);
      }
    }
  }
}
