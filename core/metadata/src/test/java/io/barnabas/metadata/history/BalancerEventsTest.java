package io.barnabas.metadata.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BalancerEventsTest {
  private ClusterImage image = ClusterImage.empty("cluster");

  private List<String> lines(BalancerChange... changes) {
    List<MetadataRecord> records = Stream.of(changes).map(BalancerChange::record).toList();
    List<ClusterEvent> events = DecisionEvents.of(image, records, 1).events();
    image = image.apply(records);
    return events.stream().map(EventText::of).toList();
  }

  private static BalancerChange mark(Mark.Kind kind, int node, boolean isSet) {
    return new BalancerChange.Marked(new Mark(kind, node), isSet);
  }

  @Test
  void eachChosenControllerIsNamedWithTheVoterThatItReplaces() {
    String why = " is to become a voter, because voter 2 was away for longer than";
    assertThat(lines(mark(Mark.Kind.VOTER_LOST, 2, true), mark(Mark.Kind.VOTER_CHOSEN, 4, true)))
        .singleElement()
        .asString()
        .startsWith("Node 4" + why);
    assertThat(lines(mark(Mark.Kind.VOTER_CHOSEN, 4, false), mark(Mark.Kind.VOTER_CHOSEN, 5, true)))
        .singleElement()
        .asString()
        .startsWith("Node 5" + why);
    assertThat(lines(mark(Mark.Kind.VOTER_LOST, 2, false), mark(Mark.Kind.VOTER_CHOSEN, 5, false)))
        .containsExactly("The replacement of voter 2 has ended");
  }

  @Test
  void stallsAndPausesHaveTheirCauses() {
    assertThat(lines(new BalancerChange.Stalled(Optional.of(Cause.of(Cause.Type.NO_TARGET, 3)))))
        .containsExactly(
            "The balancer holds still, because no other broker can take the replicas of broker 3");
    assertThat(lines(new BalancerChange.Stalled(Optional.empty())))
        .containsExactly("Nothing holds the balancer up any more");
    assertThat(lines(new BalancerChange.Marked(Mark.PAUSED, true)))
        .containsExactly("No move begins any more, because an operator paused the balancer");
  }
}
