package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A random load, with its clients' memory of all responses, which survives the death of the node's
 * machine. Needs no locks, because the threads of a simulation take turns.
 */
final class ClientLoad {
  private static final String TOPIC = "load";
  private static final int PARTITIONS = 2;
  private static final int PRODUCERS = 2;
  private static final int BATCHES = 8;
  private static final int MAX_RECORDS_PER_BATCH = 4;

  /** The records of one producer for one partition. */
  private static final class Sender {
    final int partition;
    final String name;
    long producerId = -1;
    int nextSequence;

    /** Records that were sent and not acknowledged yet. */
    List<String> inFlight = List.of();

    Sender(int partition, String name) {
      this.partition = partition;
      this.name = name;
    }
  }

  private final String where;
  private final List<Sender> senders = new ArrayList<>();

  /** The acknowledged values by partition and offset. */
  private final List<Map<Long, String>> acknowledged = new ArrayList<>();

  private final List<Map<Long, String>> seen = new ArrayList<>();
  private @Nullable Uuid topicId;

  ClientLoad(String where) {
    this.where = where;
    for (int i = 0; i < PARTITIONS; i++) {
      acknowledged.add(new TreeMap<>());
      seen.add(new TreeMap<>());
      for (int j = 0; j < PRODUCERS; j++) {
        senders.add(new Sender(i, "p" + i + "-" + j));
      }
    }
  }

  /** Starts a node, runs the whole load against it and stops it. */
  void run(World world, NodeSettings settings) throws Exception {
    try (Node node = Node.start(world, settings)) {
      InetSocketAddress address = node.addresses().getFirst();
      try (TestClient client = TestClient.connect(world, address)) {
        topicId =
            Requests.createTopic(client, TOPIC, PARTITIONS, Map.of("segment.bytes", "1048576"));
      }
      Uuid topic = topicId;
      List<WorldThread> threads = new ArrayList<>();
      for (Sender sender : senders) {
        threads.add(start(world, sender.name, () -> send(world, address, topic, sender)));
      }
      threads.add(start(world, "consumer", () -> consume(world, address, topic)));
      threads.forEach(WorldThread::join);
    }
  }

  private interface Task {
    void run() throws IOException;
  }

  private static WorldThread start(World world, String name, Task task) {
    return world
        .threads()
        .startVirtual(
            name,
            () -> {
              try {
                task.run();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }

  private void send(World world, InetSocketAddress address, Uuid topic, Sender sender)
      throws IOException {
    try (TestClient client = TestClient.connect(world, address)) {
      sender.producerId = Requests.newProducerId(client);
      for (int batch = 0; batch < BATCHES; batch++) {
        int count = 1 + world.randomness().nextInt(MAX_RECORDS_PER_BATCH);
        List<String> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          values.add(sender.name + ":" + (sender.nextSequence + i));
        }
        sender.inFlight = values;
        sendInFlight(client, topic, sender);
      }
    }
  }

  private void sendInFlight(TestClient client, Uuid topic, Sender sender) throws IOException {
    var response =
        Requests.produce(
            client,
            topic,
            sender.partition,
            sender.producerId,
            sender.nextSequence,
            sender.inFlight);
    assertThat(Errors.forCode(response.errorCode())).as(where).isEqualTo(Errors.NONE);
    for (int i = 0; i < sender.inFlight.size(); i++) {
      remember(
          acknowledged.get(sender.partition), response.baseOffset() + i, sender.inFlight.get(i));
    }
    sender.nextSequence += sender.inFlight.size();
    sender.inFlight = List.of();
  }

  private void remember(Map<Long, String> memory, long offset, String value) {
    String other = memory.put(offset, value);
    assertThat(other).as("%s: twice at offset %s", where, offset).isIn(null, value);
  }

  /**
   * Reads the records. A record that a consumer has seen must never disappear, acknowledged or not.
   */
  private void consume(World world, InetSocketAddress address, Uuid topic) throws IOException {
    try (TestClient client = TestClient.connect(world, address)) {
      long[] next = new long[PARTITIONS];
      for (int round = 0; round < BATCHES; round++) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          var response = Requests.fetch(client, topic, partition, next[partition], 5);
          assertThat(Errors.forCode(response.errorCode())).as(where).isEqualTo(Errors.NONE);
          for (Fetched record : Requests.records(response, next[partition])) {
            assertThat(record.offset()).as(where).isEqualTo(next[partition]);
            remember(seen.get(partition), record.offset(), record.value());
            next[partition]++;
          }
        }
      }
    }
  }

  /**
   * Starts a node on the disk's content, compares that with the responses, and lets the producers
   * go on.
   */
  void check(World world, NodeSettings settings) throws Exception {
    Uuid topic = topicId;
    try (Node node = Node.start(world, settings);
        TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
      node.awaitReady();
      if (topic == null) {
        return;
      }
      for (int partition = 0; partition < PARTITIONS; partition++) {
        compare(partition, Requests.fetchAll(client, topic, partition));
      }
      for (Sender sender : senders) {
        if (!sender.inFlight.isEmpty()) {
          sendInFlight(client, topic, sender);
        }
      }
      for (int partition = 0; partition < PARTITIONS; partition++) {
        List<Fetched> all = Requests.fetchAll(client, topic, partition);
        compare(partition, all);
        assertThat(all.stream().map(Fetched::value).sorted().toList())
            .as("%s: partition %s after all was sent again", where, partition)
            .isEqualTo(sentTo(partition));
      }
    }
  }

  private List<String> sentTo(int partition) {
    List<String> sent = new ArrayList<>();
    for (Sender sender : senders) {
      for (int i = 0; sender.partition == partition && i < sender.nextSequence; i++) {
        sent.add(sender.name + ":" + i);
      }
    }
    Collections.sort(sent);
    return sent;
  }

  private void compare(int partition, List<Fetched> all) {
    Map<String, Integer> nextOf = new HashMap<>();
    for (int offset = 0; offset < all.size(); offset++) {
      Fetched record = all.get(offset);
      assertThat(record.offset()).as(where).isEqualTo(offset);
      String[] parts = record.value().split(":", -1);
      int number = Integer.parseInt(parts[1]);
      assertThat(number)
          .as("%s: order of %s in partition %s", where, record.value(), partition)
          .isEqualTo(nextOf.merge(parts[0], 1, Integer::sum) - 1);
      assertThat(senders)
          .as("%s: %s was sent", where, record.value())
          .anyMatch(sender ->
              sender.partition == partition
                  && sender.name.equals(parts[0])
                  && number < sender.nextSequence + sender.inFlight.size());
    }
    for (var memory : List.of(acknowledged.get(partition), seen.get(partition))) {
      memory.forEach((offset, value) ->
          assertThat(offset < all.size() ? all.get(offset.intValue()).value() : "nothing")
              .as("%s: partition %s, offset %s", where, partition, offset)
              .isEqualTo(value));
    }
  }
}
