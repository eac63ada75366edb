package io.barnabas.queues.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.assignor.AssignorInput;
import io.barnabas.groups.assignor.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ShareAssignorTest {
  private static final Uuid A = new Uuid(1, 1);
  private static final Uuid B = new Uuid(1, 2);

  private static AssignorInput.Member member(Set<PartitionId> before, Uuid... topics) {
    return new AssignorInput.Member(
        Optional.empty(), new TreeSet<>(List.of(topics)), new TreeSet<>(before));
  }

  private static Map<String, NavigableSet<PartitionId>> assign(
      int members, int partitions, Map<String, NavigableSet<PartitionId>> before) {
    SortedMap<String, AssignorInput.Member> all = new TreeMap<>();
    for (int i = 0; i < members; i++) {
      all.put("m" + i, member(before.getOrDefault("m" + i, new TreeSet<>()), A, B));
    }
    return ShareAssignor.assign(
        all,
        IntStream.range(0, partitions)
            .mapToObj(i -> new PartitionId(i % 2 == 0 ? A : B, i / 2))
            .toList());
  }

  @Test
  void anyAssignmentLeadsToABalancedOneThatThenStays() {
    Random random = new Random(1);
    Map<String, NavigableSet<PartitionId>> shares = Map.of();
    for (int round = 0; round < 1_000; round++) {
      int members = 1 + random.nextInt(20);
      int partitions = 1 + random.nextInt(20);
      shares = assign(members, partitions, shares);
      var readers =
          shares.values().stream()
              .flatMap(Set::stream)
              .collect(Collectors.toMap(it -> it, _ -> 1, Integer::sum));
      assertThat(readers.values())
          .hasSize(partitions)
          .containsOnly(Math.ceilDiv(members, partitions));
      var loads = shares.values().stream().mapToInt(Set::size).summaryStatistics();
      assertThat(loads.getMin()).isPositive().isGreaterThanOrEqualTo(loads.getMax() - 1);
      assertThat(assign(members, partitions, shares)).isEqualTo(shares);
    }
  }

  @Test
  void partitionsMoveOnlyToANewcomer() {
    var before = assign(3, 13, Map.of());
    var after = assign(4, 13, before);
    before.forEach((id, share) -> assertThat(share).containsAll(after.get(id)));
  }

  @Test
  void withDifferentSubscriptionsEachTopicGoesToItsSubscribers() {
    PartitionId a = new PartitionId(A, 0);
    PartitionId b = new PartitionId(B, 0);
    var members =
        Map.of(
            "both", member(Set.of(), A, B), "one", member(Set.of(b), A), "none", member(Set.of(a)));
    assertThat(ShareAssignor.assign(new TreeMap<>(members), List.of(a, b)))
        .isEqualTo(Map.of("both", Set.of(a, b), "one", Set.of(a), "none", Set.of()));
  }
}
