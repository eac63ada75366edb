package io.barnabas.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Test classes with equal keys have the same cluster.
 *
 * @param owner the class that has the cluster to itself; empty if it is shared
 */
record ClusterKey(
    int nodes,
    List<String> settings,
    List<String> users,
    boolean hasTls,
    boolean hasSchemaRegistry,
    Duration timeout,
    Optional<Class<?>> owner) {

  static ClusterKey of(Class<?> annotated, BarnabasTest test) {
    return new ClusterKey(
        test.nodes(),
        List.of(test.settings()),
        List.of(test.users()),
        test.tls(),
        test.schemaRegistry(),
        Duration.ofSeconds(test.timeoutSeconds()),
        test.shared() ? Optional.empty() : Optional.of(annotated));
  }

  TestCluster start() {
    TestCluster.Builder builder = TestCluster.builder().nodes(nodes).timeout(timeout);
    assign(settings, builder::setting);
    assign(users, builder::user);
    if (hasSchemaRegistry) {
      builder.schemaRegistry();
    }
    return (hasTls ? builder.tls() : builder).start();
  }

  private static void assign(List<String> assignments, BiConsumer<String, String> target) {
    for (String assignment : assignments) {
      String[] sides = assignment.split("=", 2);
      if (sides.length != 2) {
        throw new IllegalArgumentException(
            "In @BarnabasTest, write '%s' as name=value.".formatted(assignment));
      }
      target.accept(sides[0].strip(), sides[1].strip());
    }
  }
}
