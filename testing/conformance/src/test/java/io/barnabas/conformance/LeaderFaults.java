package io.barnabas.conformance;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;

/** Kills, freezes and stops the leaders of topics with one partition, one node at a time. */
record LeaderFaults(ClusterProcess cluster, Admin admin) {
  enum Fault {
    KILL,
    FREEZE,
    STOP
  }

  /** What must happen while a node is away. */
  @FunctionalInterface
  interface Meanwhile {
    void await(Fault fault, int victim) throws Exception;
  }

  /** Makes so many faults. Three for each topic give its leader each kind once. */
  void strike(int count, List<String> topics, Meanwhile meanwhile) throws Exception {
    Fault[] faults = Fault.values();
    for (int i = 0; i < count; i++) {
      int kind = i % faults.length;
      strike(faults[kind], topics.get((i / faults.length + kind) % topics.size()), meanwhile);
    }
    awaitFullIsrs();
  }

  private void strike(Fault fault, String topic, Meanwhile meanwhile) throws Exception {
    awaitFullIsrs();
    int victim = awaitLeader(topic, Node.noNode().id());
    BrokerProcess node = cluster.node(victim);
    switch (fault) {
      case KILL -> node.kill();
      case FREEZE -> node.pause();
      case STOP -> node.stop();
    }
    try {
      var _ = awaitLeader(topic, victim);
      meanwhile.await(fault, victim);
    } finally {
      if (fault == Fault.FREEZE) {
        node.resume();
      } else {
        node.restart();
      }
    }
  }

  /** Waits for another leader than this one, and returns it. */
  int awaitLeader(String topic, int other) throws Exception {
    AtomicInteger found = new AtomicInteger();
    Until.holds(
        "%s has a leader other than %s".formatted(topic, other),
        () -> {
          var described = admin.describeTopics(Set.of(topic)).allTopicNames().get();
          Node leader = described.values().iterator().next().partitions().getFirst().leader();
          found.set(leader == null || leader.isEmpty() ? other : leader.id());
          return found.get() != other;
        });
    return found.get();
  }

  void awaitFullIsrs() throws Exception {
    Until.holds(
        "each partition has all nodes in its ISR",
        () -> {
          var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
          return admin.describeTopics(names).allTopicNames().get().values().stream()
              .flatMap(topic -> topic.partitions().stream())
              .allMatch(partition -> partition.isr().size() == cluster.size());
        });
  }
}
