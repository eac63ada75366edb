package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.Query;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page lists what a node's features declare; {@code -Ddocs.rewrite=true} writes it. */
class OperationsDocsTest {
  private static final Path PAGE = Path.of("../../docs/internals/operations.md");

  private final List<Operation> operations;

  OperationsDocsTest() throws Exception {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    NodeSettings settings =
        NodeCatalog.SETTINGS.parse(
            Map.of(
                "log.dirs",
                "/data",
                "schema.registry.listener",
                "http://127.0.0.1:8081",
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.directory",
                "/store"));
    operations =
        world.call(() -> {
          try (Node node = Node.start(world, settings)) {
            return node.operations();
          }
        });
  }

  @Test
  void thePageIsThatOfTheCode() throws IOException {
    String page =
        page(
            operations.stream().map(OperationsDocsTest::row).sorted().collect(Collectors.joining()),
            Stream.of(TaggedField.values())
                .sorted(Comparator.comparing(TaggedField::messages))
                .map(it -> "| %s | %s | %s |\n".formatted(it.messages(), it.number(), it.meaning()))
                .collect(Collectors.joining()));
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, page);
    }

    assertThat(PAGE).content().isEqualTo(page);
  }

  @Test
  void everyWriteOfAClientIsAudited() {
    assertThat(operations)
        .filteredOn(each -> writes(each) && !each.acl().equals(OperationAcl.NODES))
        .isNotEmpty()
        .allMatch(each -> each.auditor().isPresent());
  }

  @Test
  void releasedOperationsKeepTheirNames() {
    assertThat(operations)
        .map(each -> OperationRequest.wireName(each.request()))
        .containsAll(
            Stream.of(
                    """
                    Balancer Causes Clients DiskLatency Events Group GroupEvents Groups
                    MirrorPartitions Mirrors Node Partitions Pins Queues RecordTimes Restore
                    Retention Samples Segments SetAside StoreProbe Suspects Tasks Tiering Topics\
                    """
                        .split("\\s", -1))
                .map(name -> name + "Query")
                .toList());
  }

  @Test
  void newOperationsTravelAsJson() {
    assertThat(operations)
        .filteredOn(each -> !(each.carrier() instanceof Operation.InDescribeCluster))
        .map(each -> each.request().getSimpleName())
        .containsExactly("MirrorRequest", "BalancerRequest");
  }

  private static String page(String operations, String fields) {
    return """
    # Operations

    An **operation** is a request that Kafka's protocol lacks. It travels in tagged fields of \
    one of Kafka's requests, its **carrier**. A feature declares it in
    `operations()`, and the request pipeline checks its ACL, audits it and forwards it as \
    declared. [Reports](reports.md) describes the carrier of all new operations.

    A test generates this page from a node's declarations; do not edit it.

    | name | version | request | response | writes | ACL on the cluster | audited | served by | \
    carrier |
    | --- | --: | --- | --- | --- | --- | --- | --- | --- |
    %s
    Handlers also check [the topics and groups](reports.md#on-the-node) in a request. \
    `CLUSTER_ACTION` admits only nodes. `SegmentsQuery`, `StoreProbeQuery`,
    `BucketOwnerQuery`, `ClaimBucketRequest` and `RelistRequest` exist only while tiered storage \
    is on, and `SchemaWrite` only while the schema registry is.

    ## Tagged fields

    Apache Kafka and its clients skip these fields. Those that carry no operation add facts to \
    one of Kafka's messages, and have its ACL, audit and forwarding.

    | message | tag | meaning |
    | --- | --: | --- |
    %s\
    """
        .formatted(operations, fields);
  }

  private static boolean writes(Operation operation) {
    return !Query.class.isAssignableFrom(operation.request());
  }

  private static String row(Operation operation) {
    Class<?> request = operation.request();
    var named = Optional.ofNullable(request.getAnnotation(OperationRequest.Named.class));
    return "| `%s` | %s | %s | %s | %s | %s | %s | %s | %s |\n"
        .formatted(
            named.map(OperationRequest.Named::value).orElse(request.getSimpleName()),
            named.map(OperationRequest.Named::version).orElse(0),
            request.isSealed() ? cases(request) : code(request),
            response(operation),
            writes(operation) ? "yes" : "no",
            operation.acl().needed().map(needed -> "`" + needed + "`").orElse("none"),
            operation.auditor().isPresent() ? "yes" : "no",
            operation.isForwarded() ? "the active controller" : "the broker",
            switch (operation.carrier()) {
              case Operation.InDescribeCluster _ -> "DescribeCluster";
              case Operation.InReassignments it ->
                  "AlterPartitionReassignments, tag " + it.field().number();
            });
  }

  private static String cases(Class<?> sealed) {
    return Stream.of(sealed.getPermittedSubclasses())
        .map(each -> "`" + each.getSimpleName() + "`")
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static String response(Operation operation) {
    if (operation.carrier() instanceof Operation.InReassignments) {
      return "the carrier's";
    }
    var declared = (ParameterizedType) operation.request().getGenericInterfaces()[0];
    return code((Class<?>) declared.getActualTypeArguments()[0]);
  }

  private static String code(Class<?> type) {
    return "`" + type.getName().replaceFirst(".*\\.", "").replace('$', '.') + "`";
  }
}
