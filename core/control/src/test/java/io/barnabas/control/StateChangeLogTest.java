package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.Transition;
import io.barnabas.reports.events.EventKind;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class StateChangeLogTest {
  private static final Cause CAUSE = Cause.of(Cause.Type.CONNECTION_LOST, 2);
  private static final ClusterEvent FENCED =
      new ClusterEvent.OfNode(0, EventKind.BROKER_FENCED, 2, CAUSE);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<String> lines = new ArrayList<>();

  /** Its output takes a second for each line. */
  private final StateChangeLog log =
      new StateChangeLog(
          world.threads(),
          line -> {
            world.threads().sleep(1_000_000_000);
            lines.add(line);
          });

  private static List<ClusterEvent> shrinks(int partitions) {
    List<Integer> both = List.of(1, 2);
    Transition transition =
        new Transition(
            new Transition.State(1, both, both, List.of()),
            new Transition.State(1, both, List.of(1), List.of()),
            false);
    return IntStream.range(0, partitions)
        .mapToObj(number -> new TopicIdPartition(new Uuid(1, 2), number, "orders"))
        .<ClusterEvent>map(id ->
            new ClusterEvent.OfPartition(0, EventKind.ISR_SHRANK, 2, CAUSE, id, 0, transition))
        .toList();
  }

  private void run(Runnable body) {
    RunEnd end =
        world.run(() -> {
          body.run();
          assertThat(lines).as("the caller has not waited").isEmpty();
          log.drain();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aReplayIsNotLoggedAndLaterOnlyWhatConcernsTheNode() {
    run(() -> {
      log.onEvents(List.of(FENCED), false);
      log.startLoggingForNode(3);
      log.onEvents(shrinks(1), false);
      log.onEvents(List.of(FENCED), false);
      log.onEvents(shrinks(1), true);
    });
    assertThat(lines)
        .containsExactly(
            "Broker 2 is fenced, because " + CAUSE.inWords(),
            "Partition orders-0: Shrinking ISR from 1,2 to 1, because " + CAUSE.inWords());
  }

  @Test
  void aMassChangeNamesEveryPartitionInFewLines() {
    run(() -> log.onEvents(shrinks(10_000), true));
    assertThat(lines)
        .hasSizeLessThan(50)
        .allMatch(line -> line.length() < 2 * StateChangeLog.NAMES_CHARACTERS)
        .allMatch(line -> line.contains(" partitions: Shrinking ISR from 1,2 to 1, because"))
        .filteredOn(line -> line.contains(" orders-4711 "))
        .hasSize(1);
  }

  @Test
  void eventsThatOverflowTheQueueAreCounted() {
    run(() -> log.onEvents(shrinks(StateChangeLog.MAX_WAITING + 7), true));
    assertThat(lines.getLast()).startsWith("7 more events came too fast to be logged");
  }
}
