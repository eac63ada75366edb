package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.group.GroupExplainer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Records are deleted while a group is explained, as Kafka Streams purges its repartition topics.
 */
@Tag("slow")
class PurgingGroupTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyRecordsThatWereNotCommittedCountAsLost(boolean commits, @TempDir Path directory)
      throws Exception {
    try (ServedNode node = ServedNode.start(directory.resolve("data"), Map.of())) {
      node.terminal()
          .output("produce t " + Files.writeString(directory.resolve("in"), "a\nb\nc\n"));
      Properties config = new Properties();
      config.put("bootstrap.servers", node.address());
      try (Admin admin = Admin.create(config);
          NodeClient client = new NodeClient(config, true);
          Reports reports = new Reports(config)) {
        commit(admin, 1);

        Explanation explanation =
            GroupExplainer.explain(purging(admin, commits), client, reports, "g");

        assertThat(explanation.findings())
            .map(Finding::cause)
            .filteredOn("OFFSET_OUT_OF_RANGE"::equals)
            .hasSize(commits ? 0 : 1);
      }
    }
  }

  private static void commit(Admin admin, long offset) throws Exception {
    admin
        .alterConsumerGroupOffsets("g", Map.of(PARTITION, new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  /** Deletes all records just after the group's offsets were first read. */
  private static Admin purging(Admin admin, boolean commits) {
    AtomicBoolean isDue = new AtomicBoolean(true);
    InvocationHandler handler =
        (_, method, arguments) -> {
          Object result = method.invoke(admin, arguments);
          if (result instanceof ListConsumerGroupOffsetsResult offsets && isDue.getAndSet(false)) {
            offsets.all().get();
            if (commits) {
              commit(admin, 3);
            }
            admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(3))).all().get();
          }
          return result;
        };
    return (Admin)
        Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, handler);
  }
}
