package io.barnabas.clusters.simulation.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.groups.GroupsRun.Result;
import io.barnabas.world.simulated.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Groups of both protocols, and of both at once, in a cluster whose nodes, disks, networks and
 * clocks fail, and whose coordinators move: nobody reads what is another one's, no commit is lost,
 * and in the end all is read again.
 */
class GroupsSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(300);

  @Test
  @Tag("seeded")
  void nobodyReadsWhatIsAnothersAndNoCommitIsLost() {
    long acknowledged = 0;
    long refused = 0;
    for (long seed : SEEDS) {
      Result result = GroupsRun.run(seed);
      acknowledged += result.acknowledged();
      refused += result.refused();
    }
    if (SEEDS.isFullScale()) {
      assertThat(acknowledged).as("commits acknowledged").isGreaterThan(5L * SEEDS.count());
      // Else nothing was at stake.
      assertThat(refused).as("commits refused").isGreaterThan(0);
    }
  }

  /** As in files of Apache Kafka. */
  @Test
  @Tag("seeded")
  void offsetsOfTransactionsCountAsTheirMarkersSay() {
    for (long seed : Seeds.scaled(100)) {
      assertThat(GroupsRun.run(seed, true).acknowledged()).isGreaterThan(0);
    }
  }

  /** What members had was forgotten, and given to others while they had it. */
  @Test
  void aGroupThatLosesItsLastConsumerMemberAfterItsCoordinatorMovedAndGetsAnother() {
    assertThat(GroupsRun.run(833).acknowledged()).isGreaterThan(0);
  }

  /** The log was closed when the coordinator began to load it, and was never loaded again. */
  @Test
  void aPartitionWhoseLogIsOpenedAnewIsLoadedAllTheSame() {
    assertThat(GroupsRun.run(11095).acknowledged()).isGreaterThan(0);
  }

  /**
   * A report was undone, as too few were in the ISR, and the coordinator went on waiting for it
   * from before: nobody else may be taken for the owner sooner than that.
   */
  @Test
  void aMemberWhoseReportWasUndoneIsWaitedForNoLonger() {
    assertThat(GroupsRun.run(11973).acknowledged()).isGreaterThan(0);
  }

  @Test
  void theSameSeedIsTheSameRun() {
    assertThat(GroupsRun.run(SEEDS.first())).isEqualTo(GroupsRun.run(SEEDS.first()));
  }
}
