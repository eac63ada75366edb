package io.barnabas.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.junit.jupiter.api.Test;

class UnreplicatedStatesTest {
  @Test
  void anActionRunsOnceItsStateIsReplicatedAndNeverOtherwise() {
    List<String> ran = new ArrayList<>();
    UnreplicatedStates<String> states = new UnreplicatedStates<>("loaded", _ -> {});
    states.whenReplicated(() -> ran.add("loaded"));
    states.add(OptionalLong.of(5), "first", new ArrayList<>(), 0);
    states.whenReplicated(() -> ran.add("first"));
    states.add(OptionalLong.of(9), "second", new ArrayList<>(), 0);
    states.whenReplicated(() -> ran.add("second"));

    states.advance(4);
    assertThat(ran).containsExactly("loaded");
    states.failOverdueResponses(1);
    states.advance(5);
    states.failAll(new NotCoordinatorException("deposed"));
    states.advance(9);
    assertThat(ran).containsExactly("loaded", "first");
  }
}
