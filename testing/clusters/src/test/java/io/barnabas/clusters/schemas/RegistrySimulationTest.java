package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.fixtures.Page;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients use all nodes, while nodes crash or are cut off and {@code _schemas} is compacted. An ID
 * never changes its schema, and what was acknowledged is never "not found".
 */
@Tag("seeded")
class RegistrySimulationTest {
  private static final int NODES = 3;
  private static final int CLIENTS = 4;
  private static final int FAULTS = 5;
  private static final int SUBJECTS = 3;

  private static final Map<String, String> COMPACTED_SOON =
      Map.of(
          "cleanup.policy",
          "compact",
          "segment.ms",
          "500",
          "min.cleanable.dirty.ratio",
          "0",
          "delete.retention.ms",
          "3000");

  static LongStream seeds() {
    return Seeds.scaled(50).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anIdNeverChangesItsSchema(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        Rest.on(Map.of("log.cleaner.backoff.ms", "200")),
        cluster -> new Run(cluster, new Random(seed)).run());
  }

  /** The simulation runs one thread at a time, so its collections need no locks. */
  private static final class Run {
    private final SimulatedCluster cluster;
    private final Random random;

    /** Each ID that any response has named, with its schema. */
    private final Map<Integer, String> schemas = new TreeMap<>();

    /** The acknowledged schemas of the subjects that are never deleted, with their IDs. */
    private final List<Kept> kept = new ArrayList<>();

    private int drawn;
    private boolean hasFault;
    private int addedDuringFaults;
    private boolean isOver;

    private record Kept(String subject, String text, int id) {}

    Run(SimulatedCluster cluster, Random random) {
      this.cluster = cluster;
      this.random = random;
    }

    void run() throws IOException {
      cluster.createTopic(Requests.topic(Rest.TOPIC, 1, NODES, COMPACTED_SOON));
      Rest first = new Rest(cluster, 1);
      first.ok("PUT /config", "{'compatibility':'NONE'}");
      List<WorldThread> clients =
          IntStream.range(0, CLIENTS)
              .mapToObj(_ -> cluster.world().threads().startVirtual("client", this::work))
              .toList();
      for (int i = 0; i < FAULTS; i++) {
        pause(3_000);
        fault(random.nextInt(4) == 0 ? 1 + random.nextInt(NODES) : Math.max(1, first.leader()));
      }
      isOver = true;
      clients.forEach(WorldThread::join);

      // The highest ID loses all its records, and each node loads what compaction has left.
      int highest = first.register("last", fresh());
      first.ok("DELETE /subjects/last");
      first.ok("DELETE /subjects/last?permanent=true");
      compactAway(first, "'subject':'last','version':1,'magic'");
      String before = first.ok("GET /schemas?deleted=true");
      for (int node = 1; node <= NODES; node++) {
        cluster.kill(node);
      }
      cluster.startAll();
      for (int node = 1; node <= NODES; node++) {
        Rest rest = new Rest(cluster, node);
        assertThat(rest.register("after", fresh())).isEqualTo(highest + node);
        for (Kept each : kept) {
          assertThat(rest.ok("POST /subjects/" + each.subject(), schema(each.text())))
              .contains("'id':" + each.id() + ",");
        }
        assertThat(rest.ok("GET /schemas?deleted=true&offset=" + node)).isEqualTo(before);
      }
      assertThat(addedDuringFaults).as("new IDs while a node was away").isGreaterThan(FAULTS);
      assertThat(highest).isGreaterThan(Collections.max(schemas.keySet()));
    }

    private void compactAway(Rest rest, String key) throws IOException {
      for (int round = 0; rest.records().stream().anyMatch(each -> each.contains(key)); round++) {
        assertThat(round).as("rounds until the tombstone is gone").isLessThan(60);
        cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
        rest.ok("PUT /config", "{'compatibility':'NONE'}");
      }
    }

    private void fault(int node) {
      int kind = random.nextInt(4);
      switch (kind) {
        case 0 -> cluster.silence(node);
        case 1 -> cluster.crash(node);
        case 2 -> cluster.kill(node);
        default -> cluster.stop(node);
      }
      hasFault = true;
      pause(12_000);
      hasFault = false;
      if (kind == 0) {
        cluster.heal(node);
      } else {
        cluster.begin(node).join();
      }
      cluster.await(
          "the ISR is whole",
          120_000,
          () -> MirroredPair.partition(cluster, Rest.TOPIC).isr().size() == NODES);
    }

    private void pause(int maxMs) {
      cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(random.nextInt(maxMs)));
    }

    private String fresh() {
      return "{'type':'fixed','name':'F','size':%s}".formatted(++drawn);
    }

    private void work() {
      while (!isOver) {
        try {
          step(new Rest(cluster, 1 + random.nextInt(NODES)));
        } catch (IOException _) {
          // The node is down, and the outcome unknown.
        }
        pause(600);
      }
    }

    private void step(Rest rest) throws IOException {
      String subject = "kept" + random.nextInt(SUBJECTS);
      String passing = "passing" + random.nextInt(SUBJECTS);
      switch (random.nextInt(7)) {
        case 0 -> {
          String text = fresh();
          register(rest, subject, text).ifPresent(id -> kept.add(new Kept(subject, text, id)));
        }
        case 1 -> register(rest, passing, fresh());
        case 2 -> register(rest, passing, kept.isEmpty() ? fresh() : kept.getLast().text());
        case 3 -> {
          String path =
              "DELETE /subjects/" + passing + (random.nextBoolean() ? "" : "/versions/latest");
          int inDoubt = path.endsWith("latest") ? 422 : 503;
          assertThat(rest.send(path, "").status()).isIn(200, 404, 503, inDoubt);
          assertThat(rest.send(path + "?permanent=true", "").status()).isIn(200, 404, 503, inDoubt);
        }
        case 4 -> {
          int id = 1 + random.nextInt(schemas.size() + 3);
          Page page = rest.send("GET /schemas/ids/" + id + "/schema", "");
          if (page.status() == 200) {
            note(id, page.body());
          }
        }
        default -> {
          if (!kept.isEmpty()) {
            Kept newest = kept.getLast();
            assertThat(rest.send("GET /schemas/ids/" + newest.id(), "").status()).isIn(200, 503);
            assertThat(register(rest, newest.subject(), newest.text()).orElse(newest.id()))
                .isEqualTo(newest.id());
          }
        }
      }
    }

    private Optional<Integer> register(Rest rest, String subject, String text) throws IOException {
      Page page = rest.send("POST /subjects/" + subject + "/versions", schema(text));
      if (page.status() == 503) {
        return Optional.empty();
      }
      assertThat(page.status()).as(page.body()).isEqualTo(200);
      int id = JsonObject.parse(page.body()).integer("id").orElseThrow();
      addedDuringFaults += hasFault && !schemas.containsKey(id) ? 1 : 0;
      note(id, Rest.json(text));
      return Optional.of(id);
    }

    private void note(int id, String text) {
      assertThat(schemas.computeIfAbsent(id, _ -> text))
          .as("the schema of the ID %s", id)
          .isEqualTo(text);
    }
  }
}
