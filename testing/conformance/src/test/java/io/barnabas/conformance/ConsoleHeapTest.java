package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a node with 128 MiB of heap, which takes responses of up to 512 KiB. */
@Tag("slow")
class ConsoleHeapTest {
  private static final int PARTITIONS = 200;
  private static final int ACLS = 200;
  private static final String LONG_TEXT = "x".repeat(4_000);

  @Test
  void aViewThatIsTooLargeNamesItsCommandAndOtherClientsHaveNoLimit(@TempDir Path directory)
      throws Exception {
    ClassPaths paths = ClassPaths.ofBuild();
    String url = "http://127.0.0.1:" + FreePorts.one();
    try (BrokerProcess node =
            BrokerProcess.barnabas(
                paths,
                directory,
                StartCache.options(paths.barnabas(), "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
                Map.of(
                    "http.listener", url,
                    "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users", "User:ANONYMOUS",
                    "offsets.topic.num.partitions", "1"));
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 1))).all().get();
      admin.alterConsumerGroupOffsets("small", offsets("")).all().get();
      admin.alterConsumerGroupOffsets("large", offsets(LONG_TEXT)).all().get();
      admin.createAcls(IntStream.range(0, ACLS).mapToObj(i -> acl(i)).toList()).all().get();
      ConsoleClient console = ConsoleClient.of(url + "/");

      assertTooLarge(console.get("/group?group=large"), "groups describe");
      assertTooLarge(console.get("/groups"), "groups describe");
      assertTooLarge(console.get("/explain/group?group=large"), "explain group");
      assertTooLarge(console.get("/acls"), "acls list");

      assertThat(console.get("/group?group=small").ok()).contains("orders");
      assertThat(console.get("/groups?search=small").text("total")).isEqualTo("1");
      assertThat(admin.listConsumerGroupOffsets("large").partitionsToOffsetAndMetadata().get())
          .isEqualTo(offsets(LONG_TEXT));
      assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).hasSize(ACLS);
    }
  }

  private static void assertTooLarge(ConsoleClient.Response response, String command) {
    assertThat(response.status()).as(command).isEqualTo(413);
    assertThat(response.body()).contains("too large for the node's heap", "barnabas " + command);
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(String metadata) {
    return IntStream.range(0, PARTITIONS)
        .boxed()
        .collect(
            Collectors.toMap(
                i -> new TopicPartition("orders", i), _ -> new OffsetAndMetadata(0, metadata)));
  }

  private static AclBinding acl(int number) {
    return new AclBinding(
        new ResourcePattern(ResourceType.GROUP, number + LONG_TEXT, PatternType.LITERAL),
        new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));
  }
}
