package io.barnabas.chaos.scenario.metadata;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.cluster.ClusterView;
import io.barnabas.chaos.scenario.cluster.TopicRequests;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Freezes the active controller, deletes a topic at another node, or creates one, and lets the
 * first node go on. Readers ask that node all the time whether the topic could be created, so that
 * it is frozen in the middle of a read. One more request is sent after the change, and waits for
 * the node. The node may refuse requests at first, but not give a stale response to one that was
 * sent after the change.
 */
final class FrozenControllerRun {

  private static final int READERS = 3;

  /** Each client asks at least so often after the change. */
  private static final int REQUESTS = 50;

  /** A node that passes a request to the frozen one gives up after it. */
  private static final int TIMEOUT_MS = 500;

  private final ClusterProcess cluster;
  private final Report report;

  FrozenControllerRun(ClusterProcess cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
  }

  /** The requests of one run and their responses. For several threads. */
  private static final class Requests {
    private final String topic;
    private final Errors before;
    private final Errors after;
    private final CountDownLatch asking = new CountDownLatch(READERS);

    /** The responses to requests that were sent after the change was acknowledged. */
    private final Map<Errors, Integer> responses = new ConcurrentHashMap<>();

    private volatile boolean isChanged;

    Requests(String topic, boolean deletes) {
      this.topic = topic;
      before = deletes ? Errors.TOPIC_ALREADY_EXISTS : Errors.NONE;
      after = deletes ? Errors.NONE : Errors.TOPIC_ALREADY_EXISTS;
    }

    /** Asks from before the freeze until the node has given a right response. */
    void read(BrokerProcess node) throws IOException {
      try (RawClient client = RawClient.connect(node.address())) {
        var _ = ask(client, topic);
        asking.countDown();
        while (!isChanged) {
          var _ = ask(client, topic);
        }
        askUntilRight(client);
      }
    }

    void askUntilRight(RawClient client) throws IOException {
      long began = System.nanoTime();
      boolean wasRight = false;
      for (int asked = 0; asked < REQUESTS || !wasRight; asked++) {
        if (Until.millisSince(began) > Until.LIMIT_MS) {
          throw new IOException("too few right responses for " + topic + ": " + responses);
        }
        Errors response = ask(client, topic);
        count(response);
        wasRight |= response == after;
      }
    }

    void count(Errors response) {
      responses.merge(response, 1, Integer::sum);
    }
  }

  /** Adds a row to the report, and a complaint if a response is from before. */
  void carryOut(int number) throws IOException, InterruptedException {
    String topic = "frozen-" + number;
    boolean deletes = number % 2 == 1;
    int old = awaitActive();
    int other = old % cluster.size() + 1;
    if (deletes) {
      Until.holds("the topic is created", () -> isCreated(old, topic));
    }
    Requests requests = new Requests(topic, deletes);
    long frozenMs = askAcross(cluster.node(old), requests, () -> change(other, topic, deletes));
    Map<Errors, Integer> responses = requests.responses;
    if (responses.containsKey(requests.before)) {
      report.complain("run %s: node %s said %s".formatted(number, old, responses));
    }
    int right = responses.getOrDefault(requests.after, 0);
    int all = responses.values().stream().mapToInt(Integer::intValue).sum();
    report.row(
        number,
        old,
        deletes ? "deleted" : "created",
        frozenMs,
        right,
        all - right - responses.getOrDefault(requests.before, 0));
  }

  private interface Change {
    void make() throws IOException, InterruptedException;
  }

  /** Returns for how many milliseconds the node was frozen. */
  private static long askAcross(BrokerProcess node, Requests requests, Change change)
      throws IOException, InterruptedException {
    try (RawClient client = RawClient.connect(node.address())) {
      Errors first = ask(client, requests.topic);
      if (first != requests.before) {
        throw new IOException("The active controller said " + first + " before it was frozen");
      }
      List<FutureTask<Boolean>> readers =
          Stream.generate(() -> startReader(node, requests)).limit(READERS).toList();
      Until.holds("all readers ask", () -> requests.asking.getCount() == 0);
      long began = System.nanoTime();
      node.pause();
      try {
        change.make();
        requests.isChanged = true;
        client.send(ApiKeys.CREATE_TOPICS, 7, creation(requests.topic));
      } finally {
        node.resume();
      }
      long frozenMs = Until.millisSince(began);
      requests.count(receiveError(client));
      requests.askUntilRight(client);
      for (FutureTask<Boolean> reader : readers) {
        var _ = reader.get();
      }
      return frozenMs;
    } catch (ExecutionException e) {
      throw new IOException("a reader failed", e);
    }
  }

  private static FutureTask<Boolean> startReader(BrokerProcess node, Requests requests) {
    FutureTask<Boolean> reader =
        new FutureTask<>(() -> {
          requests.read(node);
          return true;
        });
    Thread.ofPlatform().daemon().start(reader);
    return reader;
  }

  private void change(int at, String topic, boolean deletes)
      throws IOException, InterruptedException {
    Until.holds(
        "another controller has taken over, and the topic is changed",
        () -> deletes ? isDeleted(at, topic) : isCreated(at, topic));
  }

  private int awaitActive() throws IOException, InterruptedException {
    int[] active = {-1};
    Until.holds(
        "all nodes know the active controller, and all replicas are in sync",
        () -> {
          active[0] = ClusterView.activeController(cluster.node(1).address());
          for (int id : cluster.ids()) {
            if (ClusterView.activeController(cluster.node(id).address()) != active[0]) {
              return false;
            }
          }
          return active[0] > 0 && ClusterView.at(cluster.node(1).address()).isWhole();
        });
    return active[0];
  }

  private boolean isCreated(int at, String topic) throws IOException {
    try (RawClient client = RawClient.connect(cluster.node(at).address())) {
      client.send(ApiKeys.CREATE_TOPICS, 7, creation(topic).setValidateOnly(false));
      Errors response = receiveError(client);
      return response == Errors.NONE || response == Errors.TOPIC_ALREADY_EXISTS;
    }
  }

  private boolean isDeleted(int at, String topic) throws IOException {
    try (RawClient client = RawClient.connect(cluster.node(at).address())) {
      Errors response = TopicRequests.delete(client, topic, TIMEOUT_MS);
      return response == Errors.NONE || response == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
  }

  /** Asks whether the topic could be created; nothing changes. */
  private static CreateTopicsRequestData creation(String topic) {
    CreateTopicsRequestData.CreatableTopicCollection topics =
        new CreateTopicsRequestData.CreatableTopicCollection();
    topics.add(
        new CreateTopicsRequestData.CreatableTopic()
            .setName(topic)
            .setNumPartitions(1)
            .setReplicationFactor((short) 1));
    return new CreateTopicsRequestData()
        .setTopics(topics)
        .setTimeoutMs(TIMEOUT_MS)
        .setValidateOnly(true);
  }

  private static Errors ask(RawClient client, String topic) throws IOException {
    client.send(ApiKeys.CREATE_TOPICS, 7, creation(topic));
    return receiveError(client);
  }

  private static Errors receiveError(RawClient client) throws IOException {
    CreateTopicsResponseData response =
        (CreateTopicsResponseData) client.receive(ApiKeys.CREATE_TOPICS, 7);
    return Errors.forCode(response.topics().iterator().next().errorCode());
  }
}
