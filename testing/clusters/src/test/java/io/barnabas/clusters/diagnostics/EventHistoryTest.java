package io.barnabas.clusters.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** One fault at a time in a cluster of three, and the cause that a client then reads. */
class EventHistoryTest {
  private static final int LIMIT_MS = 30_000;
  private static final EventsQuery ALL = EventsQuery.latest(EventsQuery.MAX_LIMIT);

  /**
   * A cluster with one partition.
   *
   * @param leader is not the active controller
   * @param follower neither
   */
  private record Scene(
      SimulatedCluster cluster, String name, Uuid topic, int leader, int follower, int controller) {
    /** Waits for the first event of a kind. */
    Event awaitEvent(EventKind kind) {
      EventsQuery query = ALL.ofTopic(name, OptionalInt.of(0)).ofKinds(Set.of(kind));
      cluster.await(
          "there is an event " + kind,
          LIMIT_MS,
          () -> !ask(cluster, controller, query).events().isEmpty());
      return ask(cluster, controller, query).events().getFirst();
    }

    boolean isWritten() {
      try (TestClient client = cluster.client(leader)) {
        return Requests.produce(client, topic, 0, 1, 100) == Errors.NONE;
      } catch (IOException e) {
        // A node closes connections that wait for a hung disk.
        return false;
      }
    }

    void writeForSeconds(int seconds) {
      for (int i = 0; i < 20 * seconds; i++) {
        boolean _ = isWritten();
        sleepMs(50);
      }
    }

    SimulatedDisk disk(int node) {
      return cluster.world().machine(SimulatedCluster.machine(node)).disk();
    }

    void sleepMs(long ms) {
      cluster.world().threads().sleep(ms * 1_000_000);
    }
  }

  private interface Body {
    void run(Scene scene) throws Exception;
  }

  private static void run(String name, Body body) {
    SimulatedCluster.run(
        1,
        3,
        Map.of("replica.lag.time.max.ms", "2000"),
        cluster -> {
          int controller = cluster.controller();
          int leader = controller % 3 + 1;
          int follower = leader % 3 + 1;
          Uuid topic =
              cluster.createTopic(
                  Requests.topicOn(name, List.of(leader, follower, controller), Map.of()));
          Scene scene = new Scene(cluster, name, topic, leader, follower, controller);
          while (!scene.isWritten()) {
            scene.sleepMs(10);
          }
          body.run(scene);
        });
  }

  private static EventsReport ask(SimulatedCluster cluster, int node, EventsQuery query) {
    var request = OperationFields.toDescribeClusterRequest(query);
    try (TestClient client = cluster.client(node)) {
      DescribeClusterResponseData response =
          client.call(ApiKeys.DESCRIBE_CLUSTER, 2, request, DescribeClusterResponseData.class);
      return OperationFields.response(response, query).orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertCause(Event event, String cause, int node) {
    assertThat(event.cause()).as(event.message()).isEqualTo(cause);
    assertThat(event.causeNode()).as(event.message()).hasValue(node);
  }

  @Test
  void aStoppedLeader() {
    run(
        "stopped",
        scene -> {
          scene.cluster.stop(scene.leader);
          Event event = scene.awaitEvent(EventKind.LEADER_CHANGED);
          assertCause(event, "CONTROLLED_SHUTDOWN", scene.leader);
          assertThat(event.change().orElseThrow().eligible())
              .containsExactly(scene.follower, scene.controller);
        });
  }

  @Test
  void aKilledLeader() {
    run(
        "killed",
        scene -> {
          scene.cluster.kill(scene.leader);
          assertCause(scene.awaitEvent(EventKind.LEADER_CHANGED), "CONNECTION_LOST", scene.leader);
        });
  }

  @Test
  void aFrozenLeader() {
    run(
        "frozen",
        scene -> {
          scene.cluster.world().machine(SimulatedCluster.machine(scene.leader)).pause();
          scene.sleepMs(2_000);
          Event event = scene.awaitEvent(EventKind.LEADER_CHANGED);
          assertCause(event, "SESSION_TIMEOUT", scene.leader);
          assertThat(event.details()).containsEntry("durationMs", "3000");
        });
  }

  @Test
  void aLeaderWithAFullDisk() {
    run(
        "full",
        scene -> {
          scene.disk(scene.leader).resize(0);
          scene.writeForSeconds(3);
          assertCause(scene.awaitEvent(EventKind.LEADER_CHANGED), "DISK_FULL", scene.leader);
        });
  }

  @Test
  void aLeaderWithAHungDisk() {
    run(
        "hung",
        scene -> {
          scene.disk(scene.leader).slowDown(DelayRange.ofMicros(10_000_000, 10_000_000));
          scene.cluster.world().threads().startVirtual("producer", scene::isWritten);
          assertCause(scene.awaitEvent(EventKind.LEADER_CHANGED), "DISK_HUNG", scene.leader);
        });
  }

  @Test
  void aFollowerWithAFullDisk() {
    run(
        "filled",
        scene -> {
          scene.disk(scene.follower).resize(0);
          scene.writeForSeconds(3);
          Event event = scene.awaitEvent(EventKind.ISR_SHRANK);
          // The leader may notice before the follower has reported its disk.
          assertThat(event.cause()).isIn("FOLLOWER_STUCK", "DISK_FULL");
          assertThat(event.causeNode()).hasValue(scene.follower);
          EventsQuery disks = ALL.ofKinds(Set.of(EventKind.DISK_IMPAIRED));
          assertCause(
              ask(scene.cluster, scene.controller, disks).events().getFirst(),
              "DISK_FULL",
              scene.follower);
        });
  }

  @Test
  void aFollowerThatCannotReachItsLeader() {
    run(
        "cut",
        scene -> {
          String leader = SimulatedCluster.machine(scene.leader);
          String follower = SimulatedCluster.machine(scene.follower);
          scene.cluster.world().silence(leader, follower);
          assertThat(scene.isWritten()).isTrue();
          assertCause(scene.awaitEvent(EventKind.ISR_SHRANK), "FOLLOWER_SILENT", scene.follower);
          scene.cluster.world().heal(leader, follower);
          assertCause(
              scene.awaitEvent(EventKind.ISR_EXPANDED), "FOLLOWER_CAUGHT_UP", scene.follower);
        });
  }

  @Test
  void allNodesHaveTheSameHistoryAfterAllCrashedAndLogNothingAgain() throws IOException {
    run(
        "survivor",
        scene -> {
          SimulatedCluster cluster = scene.cluster;
          cluster.stop(scene.leader);
          Event moved = scene.awaitEvent(EventKind.LEADER_CHANGED);
          scene.sleepMs(500);
          List<Event> before = ask(cluster, scene.controller, ALL).events();
          List<String> logged = logged(moved.message());
          assertThat(logged).as("once on each replica's node").hasSize(3);
          List.of(1, 2, 3).forEach(cluster::crash);
          cluster.startAll();
          for (int node = 1; node <= 3; node++) {
            assertThat(ask(cluster, node, ALL).events()).startsWith(before.toArray(Event[]::new));
          }
          assertThat(logged(moved.message())).isEqualTo(logged);
        });
  }

  private static List<String> logged(String message) throws IOException {
    return Files.readAllLines(Path.of(System.getProperty("org.slf4j.simpleLogger.logFile")))
        .stream()
        .filter(line -> line.endsWith(message))
        .toList();
  }

  @Test
  void aCursorGetsEachEventOnceFromAnyNode() {
    run(
        "followed",
        scene -> {
          scene.sleepMs(500);
          List<Event> followed = new ArrayList<>();
          EventsReport page = ask(scene.cluster, 1, EventsQuery.latest(3).afterCursor(0));
          followed.addAll(page.events());
          for (int turn = 0; page.more(); turn++) {
            page =
                ask(scene.cluster, 1 + turn % 3, EventsQuery.latest(3).afterCursor(page.cursor()));
            followed.addAll(page.events());
          }
          assertThat(followed).hasSizeGreaterThan(6).isEqualTo(ask(scene.cluster, 1, ALL).events());
        });
  }
}
