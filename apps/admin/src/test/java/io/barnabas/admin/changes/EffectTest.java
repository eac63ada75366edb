package io.barnabas.admin.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.reports.replicas.ElectionPreviewReport.Partition;
import io.barnabas.reports.replicas.ElectionPreviewReport.Replica;
import io.barnabas.reports.replicas.ElectionPreviewReport.State;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EffectTest {
  private static Effect deletion(long offsets, long recent, int partitions, String... groups) {
    return new TopicDeletion(
            "orders",
            new Uuid(1, 2),
            partitions,
            offsets,
            0,
            Optional.empty(),
            List.of(groups),
            groups.length,
            false,
            recent,
            List.of())
        .effect();
  }

  private static void isCovered(Effect shown, Effect now) {
    now.requireCoveredBy(shown);
    now.requireCoveredBy(shown.state());
  }

  private static void isRefused(Effect shown, Effect now, String sentence) {
    assertThatThrownBy(() -> now.requireCoveredBy(shown)).hasMessageContaining(sentence);
    assertThatThrownBy(() -> now.requireCoveredBy(shown.state())).hasMessageContaining(sentence);
  }

  @Test
  void aTopicThatWasShownAsBusyMayKeepItsPace() {
    Effect shown = deletion(1_000, 600, 1);
    isCovered(shown, deletion(1_001, 600, 1));
    isCovered(shown, deletion(7_000, 900, 1));
    isRefused(shown, deletion(7_001, 900, 1), "up to 7,001 records");
  }

  @Test
  void aTopicThatWasShownAsEmptyOrIdleMayNotBeWritten() {
    isRefused(deletion(0, 0, 1), deletion(1, 0, 1), "up to 1 record.");
    isRefused(deletion(1_000, 0, 1), deletion(1_001, 1, 1), "Producers are writing to it.");
  }

  @Test
  void aProducerWithOldTimestampsDoesNotBlockAConfirmation() {
    isCovered(deletion(1_000, 0, 1), deletion(1_100, 0, 1));
    isRefused(deletion(1_000, 0, 1), deletion(1_101, 0, 1), "1,101 records");
  }

  @Test
  void aSmallerEffectIsCoveredAndAnotherKindIsNot() {
    Effect shown = deletion(10, 10, 2, "billing", "audit");
    isCovered(shown, deletion(0, 0, 2, "audit"));
    isRefused(shown, deletion(10, 10, 2, "shipping"), "The group shipping reads it.");
    isRefused(shown, deletion(10, 10, 3), "It has 3 partitions.");
    isCovered(Effect.NONE, Effect.NONE);
    isRefused(Effect.NONE, new Effect(List.of(Part.of("It is new."))), "It is new.");
  }

  private static Effect manyParts(int lastAmount) {
    return new Effect(
        IntStream.rangeClosed(0, 30_000)
            .mapToObj(i -> Part.atMost("p" + i, "It differs.", i == 30_000 ? lastAmount : 1))
            .toList());
  }

  @Test
  void theStateOfManyPartsIsShortAndStillCoversTheLast() {
    assertThat(manyParts(1).state()).hasSizeLessThan(4_000).matches("[-.a-z0-9]+");
    isCovered(manyParts(1), manyParts(1));
    isRefused(manyParts(1), manyParts(2), "differs.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "yes", "e.abc", "e.abc--1", "e.abc-99999999999999999999"})
  void aTextThatIsNoStateConfirmsNothing(String state) {
    assertThatThrownBy(() -> Effect.NONE.requireCoveredBy(state))
        .isInstanceOf(InvalidArgumentException.class);
  }

  private static Effect election(int node, long lost) {
    OptionalLong none = OptionalLong.empty();
    Replica chosen = new Replica(node, State.INTACT, false, none, none, OptionalLong.of(lost));
    return ElectionEffect.of(
        Optional.of(
            List.of(
                new Partition(
                    "t", 0, true, OptionalInt.of(node), none, List.of(chosen), Optional.empty()))));
  }

  @Test
  void anUncleanElectionLosesNoMoreThanItsPreview() {
    isCovered(election(1, 5), election(1, 4));
    isRefused(election(1, 5), election(1, 6), "t-0: The election takes node 1, and loses 6");
    isRefused(election(1, 5), election(2, 5), "takes node 2");
    isRefused(ElectionEffect.of(Optional.of(List.of())), election(1, 0), "t-0: It is offline.");
    isRefused(election(1, 5), ElectionEffect.of(Optional.empty()), "no preview");
  }
}
