package io.barnabas.conformance.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.Directories;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a takeover with Kafka's own restart. Kafka runs random histories and stops. It restarts
 * on one copy of its directories, and Barnabas takes over the other. Each seed is one cluster.
 */
@Tag("soak")
class TakeoverHistoriesTest {
  private static final Logger LOG = LoggerFactory.getLogger(TakeoverHistoriesTest.class);
  private static final int END_TXN_VERSION = 5;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final SoftAssertions softly = new SoftAssertions();

  static LongStream seeds() {
    return Seeds.atLeast(1).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void barnabasServesWhatKafkaServesAfterARestart(long seed) throws Exception {
    try (HistoryCluster cluster = new HistoryCluster(seed, directory)) {
      cluster.run();
      TakeoverCluster nodes = cluster.nodes();
      softly
          .assertThat(nodes.takeover("check", cluster.runningNode()).output())
          .contains("There is no obstacle");
      cluster.stopAll();
      assertSomeReplicaHasAGap(cluster);
      for (int id : nodes.ids()) {
        Directories.copy(nodes.data(id), nodes.home(id).resolve("copy"));
        stopCompaction(nodes.home(id).resolve("server.properties"));
        stopCompaction(nodes.settings(id));
      }

      nodes.startKafka(nodes.ids());
      Map<History, Served> restarted = served(cluster);
      goOn(cluster);
      Map<History, Served> later = served(cluster);
      nodes.killAll();
      LOG.info("Kafka has restarted and was read");
      for (int id : nodes.ids()) {
        Files.move(nodes.data(id), nodes.home(id).resolve("restarted"));
        Files.move(nodes.home(id).resolve("copy"), nodes.data(id));
      }

      nodes.takeOver();
      compare("after the takeover", cluster, restarted);
      goOn(cluster);
      compare("with new followers", cluster, later);
      nodes.killAll();
      assertNoErrorOrLoss(nodes);
      nodes.startBarnabas(nodes.ids());
      compare("after a kill of Barnabas", cluster, later);
      assertNoErrorOrLoss(nodes);
    }
  }

  private static void assertSomeReplicaHasAGap(HistoryCluster cluster) throws IOException {
    int replicas = 0;
    int withGaps = 0;
    int behind = 0;
    for (History history : cluster.histories()) {
      for (int id : history.replicas()) {
        replicas++;
        withGaps += Segments.of(cluster.nodes(), id, history.name()).hasGap() ? 1 : 0;
        behind += cluster.completeReplicas(history).contains(id) ? 0 : 1;
      }
    }
    LOG.info(
        "{}: of {} replicas, {} have gaps and {} are behind", cluster, replicas, withGaps, behind);
    assertThat(withGaps).as("replicas with gaps between segments").isPositive();
  }

  /** Further compaction would remove different records on the two sides. Retention is off. */
  private static void stopCompaction(Path settings) throws IOException {
    Files.write(settings, List.of("log.cleaner.enable=false"), StandardOpenOption.APPEND);
  }

  private static Map<History, Served> served(HistoryCluster cluster) throws Exception {
    Map<History, Served> served = new ConcurrentHashMap<>();
    try (Admin admin = cluster.nodes().clients().admin()) {
      cluster.forEach(history -> served.put(history, Served.of(admin, history.name())));
    }
    return served;
  }

  /** Ends the open transactions, and has every broker copy each partition that it lacks. */
  private static void goOn(HistoryCluster cluster) throws Exception {
    try (Admin admin = cluster.nodes().clients().admin()) {
      History.retry("the open transactions have ended", () -> endOpenTransactions(admin));
      HistoryCluster.awaitMarkers(admin);
      cluster.forEach(history -> {
        List<Integer> all =
            Stream.concat(history.replicas().stream(), cluster.nodes().ids().stream())
                .distinct()
                .toList();
        History.reassign(admin, history.name(), all, all);
      });
    }
  }

  /** Commits those of each history's first producer and aborts the others. True if none is open. */
  private static boolean endOpenTransactions(Admin admin) throws Exception {
    List<String> open =
        admin.listTransactions().all().get().stream()
            .filter(each -> each.state() == TransactionState.ONGOING)
            .map(TransactionListing::transactionalId)
            .toList();
    for (String id : open) {
      TransactionDescription state = admin.describeTransactions(List.of(id)).description(id).get();
      Node node =
          admin.describeCluster().nodes().get().stream()
              .filter(each -> each.id() == state.coordinatorId())
              .findFirst()
              .orElseThrow(() -> new IOException("the coordinator is fenced"));
      var request =
          new EndTxnRequestData()
              .setTransactionalId(id)
              .setProducerId(state.producerId())
              .setProducerEpoch((short) state.producerEpoch())
              .setCommitted(id.endsWith("-0"));
      try (var client = RawClient.connect(new InetSocketAddress(node.host(), node.port()))) {
        short error =
            client
                .call(ApiKeys.END_TXN, END_TXN_VERSION, request, EndTxnResponseData.class)
                .errorCode();
        if (error != Errors.NONE.code()) {
          throw new IOException("%s does not end: %s".formatted(id, Errors.forCode(error)));
        }
      }
    }
    return open.isEmpty();
  }

  private void compare(String moment, HistoryCluster cluster, Map<History, Served> ofKafka)
      throws Exception {
    Map<History, Served> ofBarnabas = served(cluster);
    for (History history : cluster.histories()) {
      Served kafka = Objects.requireNonNull(ofKafka.get(history));
      Served barnabas = Objects.requireNonNull(ofBarnabas.get(history));
      String where = "%s, %s, %s".formatted(moment, cluster, history);
      softly.assertThat(barnabas.bounds()).as(where).isEqualTo(kafka.bounds());
      softly.assertThat(barnabas.groupOffsets()).as(where).isEqualTo(kafka.groupOffsets());
      softly.assertThat(barnabas.records().keySet()).as(where).isEqualTo(kafka.records().keySet());
      barnabas
          .records()
          .forEach((broker, read) -> {
            String replica = "broker %s %s".formatted(broker, where);
            if (cluster.completeReplicas(history).contains(broker)) {
              softly.assertThat(read).as(replica).isEqualTo(kafka.records().get(broker));
            } else {
              assertCopied("uncommitted on " + replica, read, kafka, Served.Read::uncommitted);
              assertCopied("committed on " + replica, read, kafka, Served.Read::committed);
            }
          });
    }
    softly.assertAll();
    LOG.info(
        "Both serve the same {}: {} histories with {} offsets",
        moment,
        ofKafka.size(),
        ofKafka.values().stream().mapToLong(it -> it.bounds().logEndOffset()).sum());
  }

  /**
   * A replica that was behind has copied from its leader, and the two sides may have elected
   * differently compacted ones. So it has what all of Kafka's replicas have, and nothing else but
   * what one of them has.
   */
  private void assertCopied(
      String where, Served.Read read, Served kafka, Function<Served.Read, List<String>> level) {
    Set<String> inAny = new HashSet<>();
    kafka.records().values().forEach(each -> inAny.addAll(level.apply(each)));
    Set<String> lacking = new HashSet<>(inAny);
    kafka.records().values().forEach(each -> lacking.retainAll(level.apply(each)));
    level.apply(read).forEach(lacking::remove);
    softly.assertThat(lacking).as("records that are not " + where).isEmpty();
    softly.assertThat(level.apply(read)).as(where).doesNotHaveDuplicates().isSubsetOf(inAny);
  }

  private static void assertNoErrorOrLoss(TakeoverCluster nodes) throws IOException {
    for (int id : nodes.ids()) {
      assertThat(nodes.node(id).output().lines())
          .as("the log of node " + id)
          .filteredOn(line -> line.contains("ERROR") || line.contains("were acknowledged"))
          .isEmpty();
    }
  }
}
