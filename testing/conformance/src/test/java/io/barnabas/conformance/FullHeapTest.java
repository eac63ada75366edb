package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.conformance.ShareRequests.Ack;
import io.barnabas.conformance.Subject.Topic;
import io.barnabas.control.ControlDeclarations;
import io.barnabas.harness.RawClient;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.net.NetworkDeclarations;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.records.fetch.RecordsDeclarations;
import io.barnabas.transactions.state.TransactionDeclarations;
import io.barnabas.world.heap.HeapShare;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients fill the shares of a small node until each refuses them, and keep them full at the same
 * time. The node must go on serving, and again after SIGKILL. The metrics prove what was full.
 */
@Tag("soak")
class FullHeapTest extends SmallNode {
  private static final Logger LOG = LoggerFactory.getLogger(FullHeapTest.class);
  private static final int JOBS = 16_000;
  private static final int SHARE_GROUPS = 30;
  private static final int WAITING_CLIENTS = 40;
  private static final int CONNECTIONS_PER_ROUND = 500;

  private static final List<HeapShare> STORED =
      List.of(
          ControlDeclarations.PARTITIONS,
          ControlDeclarations.CONFIGS,
          SharedDeclarations.GROUPS,
          TransactionDeclarations.TRANSACTIONS,
          QueueDeclarations.SHARE_STATE,
          LogDeclarations.PRODUCERS);

  private static final List<HeapShare> OF_CONNECTIONS =
      List.of(
          QueueDeclarations.QUEUES,
          RecordsDeclarations.FETCH_SESSIONS,
          NetworkDeclarations.WAITING_CLIENTS,
          NetworkDeclarations.CONNECTIONS);

  private final HeapLoads loads = new HeapLoads(this);
  private final List<Closeable> clients = new ArrayList<>();

  /** Open from before the heap is full, when a new connection could not produce. */
  private Optional<RawClient> early = Optional.empty();

  private final List<RawClient> forLongFetches = new ArrayList<>();
  private final List<RawClient> waiting = new ArrayList<>();

  FullHeapTest(@TempDir Path directory) throws Exception {
    super(directory);
  }

  @AfterEach
  void closeClients() throws IOException {
    for (Closeable client : clients) {
      client.close();
    }
    clients.clear();
    forLongFetches.clear();
    waiting.clear();
    early = Optional.empty();
  }

  @Override
  ApiMessage call(ApiMessage request) throws IOException {
    return early.isEmpty() ? super.call(request) : call(early.get(), request);
  }

  /** The shares that come first borrow what the later ones then lack. */
  @ParameterizedTest
  @ValueSource(ints = {0, 3_000})
  void allAreFullAtOnceAndAgainAfterARestart(int earlyConnections) throws Exception {
    connectEarly();
    Topic jobs = createQueues();
    loads.prepare();
    for (int i = 0; i < earlyConnections; i++) {
      leaveWaiting();
    }
    fillQueues(jobs);
    fillStoredState(jobs);
    fillRunningWork();
    fillConnections();
    assertRefusing(STORED);
    assertRefusing(List.of(LogDeclarations.SEGMENTS));
    assertRefusing(OF_CONNECTIONS);
    fillReservedParts();
    assertServes(jobs);

    closeClients();
    scrapeAndRestart();
    connectEarly();
    fillQueues(jobs);
    fillConnections();
    assertRefusing(OF_CONNECTIONS);
    assertServes(jobs);
  }

  private Topic createQueues() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      NewTopic rolling = new NewTopic("rolling", 1, (short) 1).configs(Map.of("segment.ms", "1"));
      var created = admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1), rolling));
      created.all().get();
      for (int i = 0; i < SHARE_GROUPS; i++) {
        List<AlterConfigOp> backoff =
            List.of(
                HeapLoads.set("share.release.backoff.mode", "fixed"),
                HeapLoads.set("share.release.backoff.max.ms", "3600000"),
                HeapLoads.set("share.release.backoff.ms", "3600000"));
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "queue-" + i);
        admin.incrementalAlterConfigs(Map.of(group, backoff)).all().get();
        admin
            .alterShareGroupOffsets(group.name(), Map.of(new TopicPartition("jobs", 0), 0L))
            .all()
            .get();
      }
      produce("jobs", 0, JOBS);
      return new Topic("jobs", created.topicId("jobs").get());
    }
  }

  private void produce(String topic, long timestampMs, int records) throws IOException {
    SimpleRecord record = new SimpleRecord(System.currentTimeMillis() + timestampMs, new byte[1]);
    loads.write(topic, Collections.nCopies(records, record).toArray(SimpleRecord[]::new));
  }

  /** Each group accepts every second record and releases the others, until it gets no more. */
  private void fillQueues(Topic jobs) throws IOException {
    for (int i = 0; i < SHARE_GROUPS; i++) {
      RawShareMember member = new RawShareMember(connect(), "queue-" + i, jobs);
      Ack[] acks = {};
      int idlePolls = 0;
      while (idlePolls < 2) {
        var response = member.fetch(ShareRequests.fetch(jobs, 0, 2_000, acks).setMaxWaitMs(100));
        acks =
            response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.acquiredRecords().stream())
                .map(FullHeapTest::everySecond)
                .toArray(Ack[]::new);
        idlePolls = acks.length == 0 ? idlePolls + 1 : 0;
      }
    }
  }

  private static Ack everySecond(AcquiredRecords range) {
    return ShareRequests.ack(
        range.firstOffset(),
        range.lastOffset(),
        LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
            .mapToObj(offset -> offset % 2 == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT)
            .toArray(AcknowledgeType[]::new));
  }

  private void fillStoredState(Topic jobs) throws IOException {
    fillCoordinator(
        i -> new ShareStateRequests(LongRequests.name(i), jobs.id(), 0).initialize(1, 0));
    fillCoordinator(i -> LongRequests.commit(LongRequests.name(i), ""));
    fill(
        i -> LongRequests.produce(null, Requests.batch(1_000_000 + i, 0, 0, "v")),
        Errors.THROTTLING_QUOTA_EXCEEDED);
    fillCoordinator(i -> LongRequests.initProducer(LongRequests.name(i)));
    fill(LongRequests::groupConfig, Errors.POLICY_VIOLATION);
    fill(i -> LongRequests.topic(i, 100), Errors.POLICY_VIOLATION);
    for (int i = 0; !isRefusing(LogDeclarations.SEGMENTS); i++) {
      assertThat(i).as("rounds of new segments").isLessThan(100);
      for (int j = 0; j < 50; j++) {
        produce("rolling", 10L * (50 * i + j), 1);
      }
    }
  }

  private void fillRunningWork() throws Exception {
    for (int i = 0; i < 500; i++) {
      loads.growIndexes();
    }
    loads.nameClients();
    for (int i = 0; i < 1_500; i++) {
      loads.pushMetrics();
    }
    assertThat(page()).doesNotContain("barnabas_client_metrics_omitted_total 0");
  }

  /** These get only their reserved parts, because the account has lent everything. */
  private void fillReservedParts() throws Exception {
    loads.startCompaction();
    Await.until("the cleaner has its map", LIMIT_MS, () -> isFull(LogDeclarations.COMPACTION_MAPS));
    loads.sendTooLong(LongRequests.describeGroups(150));
    loads.sendTooLong(LongRequests.waitingFetch(150));
    assertRefusing(List.of(NetworkDeclarations.REQUESTS, NetworkDeclarations.PARTITION_REQUESTS));
  }

  /** The console consumes like any client, so some connections make way for it and come back. */
  private Closeable startExport() throws Exception {
    String label = NetworkDeclarations.CONNECTIONS.label();
    long usedBytes = metric("used_bytes").getOrDefault(label, 0L);
    int closed = Math.min(waiting.size(), CONNECTIONS_PER_ROUND + 50);
    for (int i = 0; i < closed; i++) {
      waiting.removeLast().close();
    }
    Await.until(
        "places are free",
        LIMIT_MS,
        () -> metric("used_bytes").getOrDefault(label, 0L) < usedBytes - 500_000);
    Closeable export = loads.startExport();
    for (int i = 0; i < closed; i++) {
      leaveWaiting();
    }
    return export;
  }

  private boolean isFull(HeapShare share) throws IOException {
    return metric("used_bytes").getOrDefault(share.label(), 0L)
        > metric("limit_bytes").getOrDefault(share.label(), 0L) * 0.9;
  }

  private void fillConnections() throws Exception {
    for (int i = 0; i < 100; i++) {
      assertThat(errors(LongRequests.fetchSession(2))).contains(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    for (RawClient client : forLongFetches) {
      client.send(ApiKeys.FETCH, version(ApiKeys.FETCH), LongRequests.waitingFetch(10));
    }
    Await.until(
        "waiting fetches are closed",
        LIMIT_MS,
        () -> isRefusing(NetworkDeclarations.WAITING_CLIENTS));
    for (int i = 0; !isRefusing(NetworkDeclarations.CONNECTIONS); i++) {
      assertThat(i).as("rounds of new connections").isLessThan(12);
      for (int j = 0; j < CONNECTIONS_PER_ROUND; j++) {
        leaveWaiting();
      }
    }
  }

  private void connectEarly() throws IOException {
    early = Optional.of(connect());
    for (int i = 0; i < WAITING_CLIENTS; i++) {
      forLongFetches.add(connect());
    }
  }

  private RawClient connect() throws IOException {
    RawClient client = RawClient.connect(node.address());
    clients.add(client);
    return client;
  }

  /** The first response shows that the node has accepted the connection. */
  private void leaveWaiting() throws IOException {
    RawClient client = connect();
    waiting.add(client);
    client.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiMessage.class);
    client.send(ApiKeys.FETCH, version(ApiKeys.FETCH), LongRequests.waitingFetch(0));
  }

  private boolean isRefusing(HeapShare share) throws IOException {
    return metric("refusals_total").getOrDefault(share.label(), 0L) > 0;
  }

  private void assertRefusing(List<HeapShare> shares) throws IOException {
    Map<String, Long> refusals = metric("refusals_total");
    assertThat(shares)
        .allSatisfy(it -> assertThat(refusals.get(it.label())).as(it.label()).isPositive());
  }

  /** With nothing left to borrow, long requests, the console and known groups still work. */
  private void assertServes(Topic jobs) throws Exception {
    try (Closeable _ = startExport()) {
      assertThat(metric("used_bytes").get(SharedDeclarations.CONSOLE.label()))
          .isGreaterThanOrEqualTo(8L << 20);
      String objects = node.jcmd("GC.class_histogram").strip();
      LOG.info(
          "Estimated: {}; limits: {}; refusals: {}; live objects and bytes: {}",
          metric("used_bytes"),
          metric("limit_bytes"),
          metric("refusals_total"),
          objects.substring(objects.lastIndexOf('\n') + 1));
    }
    assertThat(metric("limit_bytes").get(LogDeclarations.COMPACTION_MAPS.label()))
        .as("little more than the reserved part")
        .isLessThan(5 << 20);
    var described = (DescribeGroupsResponseData) call(LongRequests.describeGroups(20));
    assertThat(described.groups()).hasSize(20);
    assertThat(errors(LongRequests.commit(LongRequests.name(0), ""))).isEmpty();
    ConsoleClient console = ConsoleClient.of("http://127.0.0.1:" + consolePort + "/");
    assertThat(console.get("/topics").status()).isEqualTo(200);
    new RawShareMember(early.orElseThrow(), "queue-1", jobs).fetch(ShareRequests.fetch(jobs, 0, 1));
    assertThat(console.get("/explain/group?group=queue-1").ok()).contains("HEAP_LIMITS_DELIVERY");
    for (int i = 1; errors(LongRequests.groupConfig(-i)).isEmpty(); i++) {
      assertThat(i).as("further configs").isLessThan(200);
    }
    assertThat(console.get("/explain/cluster").ok()).contains("HEAP_SHARE_FULL", "'configs'");
  }

  private Map<String, Long> metric(String name) throws IOException {
    Map<String, Long> byShare = new TreeMap<>();
    Pattern.compile("barnabas_heap_share_" + name + "\\{share=\"(\\w+)\"} (\\d+)")
        .matcher(page())
        .results()
        .forEach(found -> byShare.put(found.group(1), Long.parseLong(found.group(2))));
    return byShare;
  }

  private String page() throws IOException {
    URI page = URI.create("http://127.0.0.1:" + consolePort + "/metrics");
    try (InputStream body = page.toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
