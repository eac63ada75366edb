package io.barnabas.cli.cluster;

import static org.apache.kafka.common.KafkaFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.cli.text.Output;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the command says about preferred leaders that cannot lead. */
class ElectionCommandsTest {
  private static final Node LEADER = new Node(1, "n1", 9092);
  private static final Node DOWN = new Node(2, "", -1);
  private static final Node BEHIND = new Node(3, "n3", 9092);
  private static final Node IN_SYNC = new Node(4, "n4", 9092);

  private static final KafkaFuture<TopicDescription> ORDERS =
      completedFuture(
          new TopicDescription(
              "orders",
              false,
              List.of(
                  new TopicPartitionInfo(0, LEADER, List.of(DOWN, LEADER), List.of(LEADER)),
                  new TopicPartitionInfo(1, LEADER, List.of(BEHIND, LEADER), List.of(LEADER)),
                  new TopicPartitionInfo(
                      2, LEADER, List.of(IN_SYNC, LEADER), List.of(IN_SYNC, LEADER)))));

  @Test
  void eachPartitionNamesItsNode() {
    assertThat(output(ORDERS, false))
        .contains(
            "- orders-0: Node 2 is down (PREFERRED_LEADER_NOT_AVAILABLE).",
            "- orders-1: Node 3 is not in the ISR (PREFERRED_LEADER_NOT_AVAILABLE).",
            "- orders-2: Node 4 is in the ISR, but may not lead now"
                + " (PREFERRED_LEADER_NOT_AVAILABLE).");
    assertThat(output(ORDERS, true)).contains("NOT_AVAILABLE).\",\"preferredLeader\":2}");
  }

  @Test
  void aTopicThatTheUserMayNotDescribeKeepsTheClustersReason() {
    KafkaFutureImpl<TopicDescription> refused = new KafkaFutureImpl<>();
    refused.completeExceptionally(Errors.TOPIC_AUTHORIZATION_FAILED.exception());
    assertThat(output(refused, false))
        .contains("- orders-0: The preferred leader was not available");
  }

  private static String output(KafkaFuture<TopicDescription> topic, boolean isJson) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Output out = new Output(bytes, isJson);
    new ElectionCommands.Preferred().run(admin(topic), out);
    out.flush();
    return bytes.toString(StandardCharsets.UTF_8);
  }

  /** A cluster that elects no leader for the three partitions of a topic. */
  private static Admin admin(KafkaFuture<TopicDescription> topic) {
    Map<TopicPartition, Optional<Throwable>> refused = new HashMap<>();
    for (int number = 0; number < 3; number++) {
      refused.put(
          new TopicPartition("orders", number),
          Optional.of(Errors.PREFERRED_LEADER_NOT_AVAILABLE.exception()));
    }
    InvocationHandler handler =
        (_, method, _) -> {
          Class<?> type = method.getReturnType();
          return switch (method.getName()) {
            case "electLeaders" -> result(type, completedFuture(refused));
            case "describeTopics" -> result(type, null, Map.of("orders", topic));
            case "describeCluster" ->
                result(type, completedFuture(List.of(LEADER, BEHIND, IN_SYNC)), null, null, null);
            default -> throw new AssertionError("The command must not call " + method.getName());
          };
        };
    return (Admin)
        Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, handler);
  }

  /** The results of Kafka's admin client have no public constructors. */
  private static Object result(Class<?> type, @Nullable Object... parts)
      throws ReflectiveOperationException {
    Constructor<?> constructor = type.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return constructor.newInstance(parts);
  }
}
