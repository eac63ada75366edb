package io.barnabas.groups.consumer;

import static io.barnabas.groups.consumer.SimulatedClassicConsumer.COOPERATIVE;
import static io.barnabas.groups.consumer.SimulatedClassicConsumer.EAGER;
import static io.barnabas.groups.machine.Commands.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.consumer.SimulatedClassicConsumer.Phase;
import io.barnabas.groups.machine.Commands;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.metadata.ClusterImage;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Groups that change their protocol while they are not settled, or while their topics change. */
class ConversionTest {
  private static final GroupLimits LIMITS =
      new GroupLimits(6_000, 60_000, 0, 100, 10, 1_000_000, 100_000);

  private MachineDriver driver = new MachineDriver(LIMITS);
  private ClusterImage image = Topics.NONE;

  ConversionTest() {
    change(Topics.with(image, "a", 6));
  }

  @AfterEach
  void recordsSayTheSame() {
    driver.checkRecords();
  }

  private void change(ClusterImage next) {
    image = next;
    driver.change(_ -> next);
  }

  private SimulatedClassicConsumer classic(
      String name, @Nullable String instanceId, List<String> assignors) {
    return new SimulatedClassicConsumer(driver, name, instanceId, assignors, List.of("a"));
  }

  /** Starts a consumer of the consumer protocol, which takes what it is given. */
  private SimulatedConsumer modern(@Nullable String instanceId) {
    SimulatedConsumer consumer = new SimulatedConsumer(driver, "n", instanceId).reading("a");
    turn(consumer);
    return consumer;
  }

  private void turn(SimulatedConsumer consumer) {
    assertThat(consumer.heartbeat(image, false)).isEqualTo(Errors.NONE);
    consumer.reconcile();
  }

  private void runUntil(Phase phase, SimulatedClassicConsumer member) {
    for (int i = 0; i < 20 && member.phase() != phase; i++) {
      member.step(image);
      driver.advance(1);
    }
    assertThat(member.phase()).isEqualTo(phase);
  }

  private void run(SimulatedClassicConsumer... members) {
    for (int i = 0; i < 30; i++) {
      for (SimulatedClassicConsumer member : members) {
        member.step(image);
      }
      driver.advance(1);
    }
  }

  /** Sends the JoinGroup request that the coordinator does not answer at once. */
  private void join(SimulatedClassicConsumer newcomer) {
    for (int i = 0; i < 3; i++) {
      newcomer.step(image);
    }
  }

  @Test
  void aSettledGroupKeepsItsEpochWhenAStaticMemberReturns() {
    SimulatedClassicConsumer stays = classic("1", null, EAGER);
    run(stays, classic("2", "one", EAGER));
    assertThat(modern("one").owned()).hasSize(3);
    assertThat(stays.heartbeat()).isEqualTo(Errors.NONE);
    assertThat(driver.consumers(GROUP).stateText()).isEqualTo("Stable");
  }

  @Test
  void aStaticMemberGetsThePartitionsThatWereAddedWhileItWasAway() {
    run(classic("1", "one", EAGER));
    change(Topics.with(image, "a", 8));
    assertThat(modern("one").owned()).hasSize(8);
  }

  @Test
  void aStaticMemberGetsOnlyThePartitionsOfATopicThatWasCreatedAgain() {
    run(classic("1", "one", EAGER));
    change(Topics.createdAgain(image, "a", new Uuid(1, 1), 2));
    assertThat(modern("one").owned()).extracting(PartitionId::number).containsExactly(0, 1);
  }

  @Test
  void aNewMemberWaitsForPartitionsThatACooperativeMemberStillRevokes() {
    SimulatedClassicConsumer old = classic("1", null, COOPERATIVE);
    run(old);
    SimulatedClassicConsumer second = classic("2", null, COOPERATIVE);
    join(second);
    runUntil(Phase.REVOKING, old);

    SimulatedConsumer third = modern(null);
    assertThat(old.owned()).hasSize(6);
    assertThat(third.owned()).isEmpty();

    run(old, second);
    turn(third);
    assertThat(List.of(old.owned(), second.owned(), third.owned()))
        .allSatisfy(owned -> assertThat(owned).hasSize(2));
  }

  @Test
  void aMemberThatNeverRevokesIsRemovedAfterItsRebalanceTimeout() {
    SimulatedClassicConsumer old = classic("1", null, COOPERATIVE);
    run(old);
    join(classic("2", null, COOPERATIVE));
    runUntil(Phase.REVOKING, old);
    SimulatedConsumer third = modern(null);
    for (int passedMs = 0; passedMs < Commands.REBALANCE_MS; passedMs += 5_000) {
      assertThat(third.owned()).isEmpty();
      driver.advance(5_000);
      old.heartbeat();
      turn(third);
    }
    assertThat(third.owned()).hasSize(6);
  }

  @Test
  void aRebalanceThatStartsAgainForgetsNoOwners() {
    SimulatedClassicConsumer old = classic("1", null, COOPERATIVE);
    run(old);
    join(classic("2", null, COOPERATIVE));
    runUntil(Phase.ASSIGNING, old);
    join(classic("3", null, COOPERATIVE));
    assertThat(driver.group(GROUP).state()).isEqualTo(State.PREPARING);
    assertThat(modern(null).owned()).isEmpty();
  }

  @Test
  void aSyncGroupMayNameTheAssignorThatTheClassicGroupHadChosen() {
    SimulatedClassicConsumer leader = classic("1", null, EAGER);
    run(leader);
    SimulatedClassicConsumer second = classic("2", null, COOPERATIVE);
    join(second);
    runUntil(Phase.ASSIGNING, leader);
    SimulatedConsumer third = modern(null);

    run(leader, second);
    turn(third);
    assertThat(List.of(leader.owned(), second.owned(), third.owned()))
        .allSatisfy(owned -> assertThat(owned).hasSize(2));
  }

  @Test
  void aStaticMemberThatReturnsDuringTheFirstRebalanceGetsAnEpochAndPartitions() {
    classic("1", "one", EAGER).step(image);
    assertThat(driver.group(GROUP).generation()).isZero();
    SimulatedConsumer returned = modern("one");
    assertThat(returned.epoch()).isPositive();
    assertThat(returned.owned()).hasSize(6);
  }

  @Test
  void classicMembersOfAConsumerGroupGetNewPartitions() {
    driver =
        new MachineDriver(LIMITS, MachineDriver.consumers(0, ConsumerLimits.Migration.UPGRADE));
    change(image);
    SimulatedClassicConsumer old = classic("1", null, COOPERATIVE);
    run(old);
    modern(null).leave(image);
    run(old);
    change(Topics.with(image, "a", 8));
    run(old);
    assertThat(old.owned()).hasSize(8);
  }

  @Test
  void aStaticMemberThatRestartsWhileItRevokesStillCausesTheSecondRebalance() {
    SimulatedClassicConsumer old = classic("1", "one", COOPERATIVE);
    run(old);
    SimulatedClassicConsumer second = classic("2", null, COOPERATIVE);
    join(second);
    runUntil(Phase.REVOKING, old);
    runUntil(Phase.READING, second);

    classic("3", "one", COOPERATIVE).step(image);
    assertThat(second.heartbeat()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
  }

  // --- back to the classic protocol

  @Test
  void aNewCoordinatorRepeatsTheRebalanceAfterAConversionToClassic() {
    SimulatedClassicConsumer old = classic("1", null, COOPERATIVE);
    run(old);
    SimulatedConsumer leaves = modern(null);
    run(old);
    leaves.leave(image);
    assertThat(old.owned()).hasSize(3);

    driver.failOver();
    run(old);
    assertThat(old.owned()).hasSize(6);
  }

  @Test
  void aSyncGroupMayNameTheAssignorThatTheConsumerGroupHadChosen() {
    SimulatedConsumer leaves = modern(null);
    SimulatedClassicConsumer cooperative = classic("1", null, COOPERATIVE);
    run(cooperative);
    SimulatedClassicConsumer eager = classic("2", null, EAGER);
    runUntil(Phase.ASSIGNING, eager);
    leaves.leave(image);

    run(eager, cooperative);
    assertThat(eager.owned()).hasSize(3);
    assertThat(cooperative.owned()).hasSize(3);
  }

  @Test
  void aRefusedJoinGroupLeavesAnEmptyConsumerGroupAlone() {
    modern(null).leave(image);
    long waiter = driver.ask(new Commands().join("forgotten", null, "range"));
    assertThat(driver.requireResponse(waiter, JoinGroupResponseData.class).errorCode())
        .isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
    assertThat(driver.state().group(GROUP, ConsumerGroup.class)).isPresent();
  }

  @Test
  void aMemberWhoseTimeoutHasMadeTheGroupClassicIsToldToJoinAgain() {
    SimulatedConsumer paused = modern(null);
    SimulatedClassicConsumer old = classic("1", null, COOPERATIVE);
    while (driver.state().classic(GROUP).isEmpty()) {
      run(old);
      driver.advance(5_000);
    }
    assertThat(paused.heartbeat(image, false)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    turn(paused);
  }

  // --- logs in which compaction has removed some tombstones

  @Test
  void theLastTombstoneDeletesAGroupWithoutTheOthers() {
    modern(null);
    driver.store(driver.consumers(GROUP).tombstones().getLast());
    driver.failOver();
    assertThat(driver.state().group(GROUP)).isEmpty();
  }

  @Test
  void aRecordOfAConsumerGroupReplacesAClassicGroupWithoutItsTombstone() {
    run(classic("1", null, EAGER));
    driver.store(ConsumerRecords.FORMAT.groupEpochRecord(ConsumerGroup.empty(GROUP).withEpoch(7)));
    driver.failOver();
    assertThat(driver.consumers(GROUP).epoch()).isEqualTo(7);
    assertThat(driver.consumers(GROUP).members()).isEmpty();
  }

  // --- timers

  @Test
  void aClassicMemberKeepsItsOwnSessionTimeoutUnderANewCoordinator() {
    run(classic("1", null, EAGER));
    modern(null);
    driver.failOver();
    driver.advance(Commands.SESSION_MS);
    assertThat(driver.consumers(GROUP).members()).containsOnlyKeys("n");
  }
}
