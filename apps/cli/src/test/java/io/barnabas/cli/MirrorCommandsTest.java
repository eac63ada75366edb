package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.mirror.commands.StopPartitions;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code barnabas mirror} between two nodes. */
@Tag("soak")
class MirrorCommandsTest {
  private static final String PASSWORD = "nobody-may-see-this";
  private static final String JAAS =
      "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\""
          + " password=\"%s\";";

  @TempDir private Path directory = Path.of("target");

  private ServedNode start(String name, Map<String, String> settings) throws Exception {
    return ServedNode.start(directory.resolve(name), settings);
  }

  private String produce(String topic) throws IOException {
    return "produce %s %s"
        .formatted(topic, Files.writeString(directory.resolve("lines"), "a\nb\nc\n"));
  }

  private static void awaitCopy(Terminal here) {
    here.await("mirror status old --json", it -> it.contains("\"caughtUp\":true"));
  }

  @Test
  void topicsAndGroupsMoveWithTheirOffsets() throws Exception {
    try (ServedNode source = start("source", Map.of());
        ServedNode target = start("target", Map.of())) {
      Terminal there = source.terminal();
      Terminal here = target.terminal();
      String from = " --from " + source.address();
      there.output("topics create orders taken");
      there.output("topics config set orders min.insync.replicas=1");
      there.output(produce("orders"));
      there.output("consume orders --group billing --max 2");
      here.output("topics create taken");

      Terminal.Result check = here.run("mirror check" + from);
      assertThat(check.exitCode()).as("%s", check).isEqualTo(3);
      assertThat(check.output())
          .contains(
              "2 topics",
              "3 offsets",
              "takes about",
              "Left out: min.insync",
              "set on orders",
              "here: taken.");
      assertThat(here.output("mirror check --json --topics ord.* --throttle 10" + from))
          .contains("\"problems\":[]", "\"bytesPerSecond\":10,");
      assertThat(here.errors(2, "mirror check --topics (" + from)).contains("regular expression");
      assertThat(here.errors(2, "mirror create old")).contains("--from");
      assertThat(there.errors(1, "mirror create old" + from)).contains("id of this cluster");
      assertThat(here.errors(1, "mirror pause old")).contains("There is no mirror old.");

      here.output("mirror create old --topics ord.*" + from);
      awaitCopy(here);
      assertThat(here.output("mirror list")).contains("copying", "0 records");
      assertThat(here.output("explain topic orders")).contains("orders is read-only", "Lag: 0");
      assertThat(target.get("/metrics"))
          .contains("barnabas_mirror_lag_records{mirror=\"old\",topic=\"orders\"} 0");
      assertThat(here.errors(1, produce("orders"))).contains("mirror");
      assertThat(here.errors(1, "mirror delete old")).contains("read-only topics");
      assertThat(here.output("mirror promote old")).contains("Nothing is changed yet");
      assertThat(here.errors(1, "mirror promote old --topics x")).contains("no topic that matches");

      here.output("mirror pause old");
      there.output(produce("orders"));
      assertThat(here.output("mirror status old")).contains("The mirror old is paused.");
      assertThat(here.output("mirror update old --throttle 1MiB --json")).contains("1048576");
      here.output("mirror resume old");
      assertThat(here.output("mirror promote old --execute")).contains("1 topic is writable");
      assertThat(here.output("mirror promote old --execute")).contains("already writable");
      assertThat(here.output("consume orders --group billing --max 1")).isEqualTo("c\n");
      here.output(produce("orders"));
      assertThat(here.output("mirror verify old")).contains("No difference: 6 records are equal.");

      there.output(produce("orders"));
      Terminal.Result late = here.run("mirror verify old");
      assertThat(late.exitCode()).isEqualTo(3);
      assertThat(late.output()).contains("The source ends at offset 9, and its copy at 6.");
      assertThat(here.run("explain topic orders").output()).contains("retention.ms (7d)");
      here.output("mirror delete old");
      assertThat(here.output("mirror list --json")).isEqualTo("[]\n");
      assertThat(here.output("consume orders").lines()).hasSize(9);
    }
  }

  @Test
  void aCopyContinuesIfTheSourceDeletesWhatItLacks() throws Exception {
    try (ServedNode source = start("source", Map.of());
        ServedNode target = start("target", Map.of())) {
      Terminal there = source.terminal();
      Terminal here = target.terminal();
      there.output(produce("orders"));
      here.output("mirror create old --from " + source.address());
      awaitCopy(here);
      here.await("mirror status old --json", it -> it.contains("\"lagMs\":0"));
      here.output("mirror pause old");
      // The copying ends a moment after the command. From then on, the lag in time grows.
      here.await("mirror status old --json", it -> it.matches("(?s).*\"lagMs\":[1-9].*"));
      there.output(produce("orders"));
      here.await("mirror status old", it -> it.contains("paused. Lag: 3 records"));
      there.output("topics trim orders --before end --execute");
      here.output("mirror resume old");
      there.output(produce("orders"));
      here.await("mirror status old --json", it -> it.contains("MIRROR_SKIPPED_RECORDS"));
      awaitCopy(here);
      assertThat(here.output("mirror status old")).contains("partition 0 from 3 up to 6");
      assertThat(target.get("/metrics")).contains("mirror_topics_with_gaps{mirror=\"old\"} 1");
      assertThat(here.output("mirror verify old")).contains("3 records are equal");
    }
  }

  @Test
  void aLostSourceNeedsForce() throws Exception {
    try (ServedNode target = start("target", Map.of())) {
      Terminal here = target.terminal();
      try (ServedNode source = start("source", Map.of())) {
        source.terminal().output(produce("orders"));
        here.output("mirror create old --from " + source.address());
        awaitCopy(here);
      }
      assertThat(here.errors(1, "mirror promote old --execute --timeout 0.1s"))
          .contains("not writable yet", "--cancel");
      here.errors(1, "mirror promote old --ignore-missed-tombstones --execute --timeout 0.1s");
      assertThat(
              target
                  .watch()
                  .parts()
                  .orElseThrow()
                  .controller()
                  .image()
                  .mirrors()
                  .topicsOf("old")
                  .values())
          .singleElement()
          .matches(MirrorTopic::ignoresMissedTombstones);
      assertThat(here.output("mirror promote old --cancel")).contains("1 topic is read-only");
      here.await("explain cluster --json", it -> it.contains("MIRROR_SOURCE_FAILS"));
      assertThat(here.run("mirror status old").exitCode()).isEqualTo(3);
      assertThat(target.get("/metrics")).contains("mirror_source_failing{mirror=\"old\"} 1");
      assertThat(here.errors(1, "mirror verify old"))
          .contains("The source cannot be used", "Say where it is with --from.");
      here.await("mirror promote old --force --json", it -> it.contains("\"endOffset\":3"));
      assertThat(here.output("mirror promote old --force --execute"))
          .contains(
              "Missing here", "Groups go back", "time of the last record", "1 topic is writable");
      here.output(produce("orders"));
    }
  }

  @Test
  void forceAloneDoesNotAbortATransactionWhoseMarkerWasMissed() throws Exception {
    try (ServedNode source = start("source", Map.of());
        ServedNode target = start("target", Map.of())) {
      Terminal here = target.terminal();
      source.terminal().output(produce("orders"));
      source.terminal().output(produce("payments"));
      here.output("mirror create old --from " + source.address());
      awaitCopy(here);
      assertThat(here.output("mirror promote old --force"))
          .containsPattern("complete up to \\d{4}-\\S+Z");
      var controller = target.watch().parts().orElseThrow().controller();
      var topic = controller.image().topicByName("orders").orElseThrow();
      var stop =
          new StopPartitions.Found(
              new TopicIdPartition(topic.id(), 0, "orders"),
              controller.image().partition(topic.id(), 0).orElseThrow().leaderEpoch(),
              new MirrorStop(MirrorStop.Reason.MARKER_MISSED, 3, 0));
      assertThat(controller.submit(new StopPartitions(List.of(stop))).get()).hasSize(1);
      Terminal.Result status = here.run("mirror status old");
      assertThat(status.exitCode()).isEqualTo(3);
      assertThat(status.output()).contains("no longer copies 1 partition", "orders-0: ", "--force");
      assertThat(target.get("/metrics")).contains("mirror_stopped_partitions{mirror=\"old\"} 1");

      Terminal.Result partial = here.run("mirror promote old --force --execute --json");
      assertThat(partial.exitCode()).isEqualTo(1);
      assertThat(partial.output()).contains("\"topics\":[\"payments\"]");
      here.output(produce("payments"));
      assertThat(here.errors(1, "mirror promote old --force --execute"))
          .contains("orders-0 may be committed");
      assertThat(here.errors(1, produce("orders"))).contains("mirror");
      assertThat(here.output("mirror promote old --force --abort-unresolved --execute"))
          .contains("1 topic is writable");
    }
  }

  @Test
  void aPromotionNamesAGroupThatHasCommittedHereAndWaitsForARefusedPolicy() throws Exception {
    Map<String, String> tiered =
        Map.of(
            "remote.log.storage.system.enable", "true",
            "remote.log.metadata.topic.num.partitions", "1",
            "remote.storage.directory", directory.resolve("bucket").toString(),
            "mirror.remote.storage.enable", "true");
    try (ServedNode source = start("source", Map.of());
        ServedNode target = start("target", tiered)) {
      Terminal there = source.terminal();
      Terminal here = target.terminal();
      there.output(produce("orders"));
      there.output("groups reset billing --topic orders --to 1 --execute");
      here.output("mirror create old --from " + source.address());
      awaitCopy(here);
      there.output("topics config set orders cleanup.policy=compact");
      assertThat(here.errors(1, "mirror promote old --execute --timeout 0.1s"))
          .contains("--cancel");
      here.await("mirror status old --json", it -> it.contains("MIRROR_OTHER_RETENTION"));
      Terminal.Result status = here.run("mirror status old");
      assertThat(status.exitCode()).isEqualTo(3);
      assertThat(status.output()).contains("cleanup.policy is compact there, and delete here");

      here.output("groups reset billing --topic orders --to 3 --execute");
      there.output("topics config set orders cleanup.policy=delete");
      assertThat(here.output("mirror promote old --execute"))
          .contains("billing: It may have committed here");
    }
  }

  @Test
  void aTrialIsUndoneByThePromotionAndAResetThatTheMirrorWouldUndoIsRefused() throws Exception {
    try (ServedNode source = start("source", Map.of());
        ServedNode target = start("target", Map.of())) {
      Terminal there = source.terminal();
      Terminal here = target.terminal();
      there.output(produce("orders"));
      there.output("groups reset billing --topic orders --to 1 --execute");
      there.output("groups reset workers --share --topic orders --to end --execute");
      there.output("groups config set workers errors.deadletterqueue.topic.name=dlq.orders");
      assertThat(here.output("mirror check --from " + source.address()))
          .contains("workers: A share group's progress")
          .doesNotContain("DescribeConfigs");
      here.output("mirror create old --from " + source.address());
      awaitCopy(here);
      here.await("groups list", it -> it.contains("billing"));
      assertThat(here.output("consume orders --group billing --max 2")).isEqualTo("b\nc\n");
      here.await("mirror promote old", it -> it.contains("add --restore-offsets"));

      assertThat(here.errors(1, "groups reset billing --to 0 --execute")).contains("would undo");
      assertThat(here.errors(2, "mirror promote old --keep-offsets")).contains("needs --force");
      here.output("mirror promote old --restore-offsets --execute");
      assertThat(here.output("consume orders --group billing --max 1")).isEqualTo("b\n");
      assertThat(here.output("groups config get workers")).contains("dlq.orders");
    }
  }

  @Test
  void aPasswordThatOnlyTheNodesHaveIsNotStored() throws Exception {
    Path secrets = Files.createDirectory(directory.resolve("secrets"));
    Path file = Files.writeString(secrets.resolve("old"), "password=" + PASSWORD);
    try (ServedNode source = startGuarded();
        ServedNode target =
            start(
                "target",
                Map.of(
                    "config.providers.file.class",
                    "FileConfigProvider",
                    "config.providers.file.param.allowed.paths",
                    secrets.toString(),
                    "mirror.config.providers",
                    "file",
                    "mirror.config.providers.sources",
                    source.address()))) {
      Path root = clientFile(tls(), JAAS.formatted("root", "root"));
      Terminal there = new Terminal("-b %s --client-config %s".formatted(source.address(), root));
      there.output(produce("orders"));
      there.output("acls create --user reader --topic orders read");
      Terminal here = target.terminal();
      String from = " --from %s --from-config ".formatted(source.address());
      String jaas = JAAS.formatted("reader", "${file:%s:password}".formatted(file));
      here.output("mirror create old" + from + clientFile(tls(), jaas));
      awaitCopy(here);

      Map<String, String> resolving = tls();
      resolving.put("config.providers", "file");
      resolving.put("config.providers.file.class", FileConfigProvider.class.getName());
      assertThat(here.output("mirror verify old" + from + clientFile(resolving, jaas)))
          .contains("3 records are equal");
      here.output("mirror update old" + from + clientFile(resolving, jaas));

      // The user may not read the topic's settings, so only a copy that keeps all is safe.
      here.output("topics config set orders retention.ms=1000");
      here.errors(1, "mirror promote old --execute --timeout 0.1s");
      here.await("mirror status old", it -> it.contains("cannot be compared"));
      here.output("topics config set orders retention.ms=-1");
      here.output("mirror promote old --execute");
    }
    StringBuilder stored = new StringBuilder();
    try (Stream<Path> files = Files.walk(directory.resolve("target/quorum"))) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        stored.append(Files.readString(each, StandardCharsets.ISO_8859_1));
      }
    }
    assertThat(stored.indexOf(file.toString())).isPositive();
    assertThat(stored.indexOf(PASSWORD)).isNegative();
  }

  private ServedNode startGuarded() throws Exception {
    Map<String, String> settings = tls();
    settings.put("listeners", "SASL_SSL://127.0.0.1:0");
    settings.put("listener.name.sasl_ssl.ssl.client.auth", "required");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
    settings.put("initial.scram.users", "root=root;reader=" + PASSWORD);
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:root");
    return start("source", settings);
  }

  private Map<String, String> tls() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = new HashMap<>(certificates.showing("all"));
    settings.putAll(certificates.trustingIn("all"));
    return settings;
  }

  private Path clientFile(Map<String, String> tls, String jaas) throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "security.protocol=SASL_SSL",
                "sasl.mechanism=SCRAM-SHA-256",
                "sasl.jaas.config=" + jaas));
    tls.forEach((name, value) -> lines.add(name + "=" + value));
    return Files.write(Files.createTempFile(directory, "client", ".properties"), lines);
  }

  @Test
  void theEstimateCountsALargeRecordAmongSmallOnes() throws Exception {
    try (ServedNode source = start("source", Map.of("message.max.bytes", "9000000"));
        ServedNode target = start("target", Map.of())) {
      String lines = "a\n".repeat(10) + "b".repeat(5 << 20) + "\n" + "c\n".repeat(190);
      Path file = Files.writeString(directory.resolve("lines"), lines);
      source.terminal().output("produce orders " + file);

      assertThat(target.terminal().output("mirror check --from " + source.address()))
          .contains("about 5.0 MiB");
    }
  }

  @Test
  void readingIsEnoughAtAGuardedSourceAndThePasswordIsNeverShown() throws Exception {
    try (ServedNode source = startGuarded();
        ServedNode target = start("target", Map.of("barnabas.audit.topic", "audit"))) {
      Path root = clientFile(tls(), JAAS.formatted("root", "root"));
      Terminal there = new Terminal("-b %s --client-config %s".formatted(source.address(), root));
      there.output(produce("orders"));
      there.output("acls create --user reader --topic orders read");
      Terminal here = target.terminal();
      String from = " --from %s --from-config ".formatted(source.address());
      for (String wrong : List.of(PASSWORD + "!", "a\" " + PASSWORD + " \"b")) {
        Path file = clientFile(tls(), JAAS.formatted("reader", wrong));
        assertThat(here.errors(1, "mirror create old" + from + file))
            .containsAnyOf("SASL_AUTHENTICATION_FAILED", "must be like")
            .doesNotContain(PASSWORD);
      }
      String jaas = JAAS.formatted("reader", PASSWORD);
      String withStores = from + clientFile(tls(), jaas);
      String withPem =
          from + clientFile(new Certificates(directory).inPemFiles("all", "all"), jaas);
      assertThat(here.output("mirror check" + withStores))
          .contains("need DescribeConfigs", "ACLs cannot be listed");
      List<String> shown = new ArrayList<>();
      shown.add(here.output("mirror create old --json" + withStores));
      awaitCopy(here);
      here.await("mirror status old", it -> it.contains("SCRAM users are not copied"));
      shown.add(here.output("mirror update old --json" + withPem));
      there.output(produce("orders"));
      here.await("consume orders", it -> it.lines().count() == 6);
      assertThat(here.output("mirror verify old" + withPem)).contains("6 records are equal");

      assertThat(here.errors(2, "mirror verify old --from-config " + root)).contains("--from.");
      here.await("consume audit", it -> it.contains(source.address()));
      for (String command :
          List.of(
              "mirror list",
              "mirror status old",
              "mirror promote old",
              "explain cluster",
              "explain topic orders",
              "events",
              "cluster config get",
              "topics config get orders",
              "consume audit")) {
        shown.add(here.output(command + " --json"));
      }
      Path log = Path.of(System.getProperty("org.slf4j.simpleLogger.logFile"));
      shown.add(Files.readString(log, StandardCharsets.ISO_8859_1));
      shown.add(target.get("/metrics"));
      shown.add(target.get("/api/v1/cluster/mirrors"));
      assertThat(String.join("\n", shown)).doesNotContain(PASSWORD, "PRIVATE KEY");
    }
  }
}
