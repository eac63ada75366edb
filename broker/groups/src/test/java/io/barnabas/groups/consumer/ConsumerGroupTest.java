package io.barnabas.groups.consumer;

import static io.barnabas.groups.machine.Commands.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.machine.Commands;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.offset.OffsetManager;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.RegexMatches;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.groups.MemberName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The consumer protocol, one heartbeat after the other. */
class ConsumerGroupTest {
  private static final int SESSION_MS = 45_000;

  private final MachineDriver driver =
      new MachineDriver(new GroupLimits(6_000, 60_000, 3_000, 100, 10, 1_000_000, 100_000))
          .storingHistories();
  private ClusterImage image = Topics.with(Topics.NONE, "a", 4);

  @AfterEach
  void recordsSayTheSame() {
    driver.checkRecords();
  }

  private SimulatedConsumer consumer(String id) {
    return new SimulatedConsumer(driver, id, null).reading("a");
  }

  /** Reports, does what it is told, and says so. */
  private void turn(SimulatedConsumer... members) {
    for (SimulatedConsumer member : members) {
      assertThat(member.heartbeat(image, false)).isEqualTo(Errors.NONE);
      member.reconcile();
    }
  }

  private static Set<PartitionId> of(String topic, int... numbers) {
    Set<PartitionId> partitions = new TreeSet<>();
    for (int number : numbers) {
      partitions.add(new PartitionId(Topics.id(topic), number));
    }
    return partitions;
  }

  @Test
  void partitionsGoOnlyAfterTheyAreGivenUp() {
    SimulatedConsumer first = consumer("1");
    turn(first);
    assertThat(first.owned()).isEqualTo(of("a", 0, 1, 2, 3));
    SimulatedConsumer second = consumer("2");
    turn(second);
    assertThat(second.owned()).isEmpty();
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.NONE);
    turn(second);
    assertThat(second.owned()).isEmpty();
    assertThat(driver.consumers(GROUP).stateText()).isEqualTo("Reconciling");
    first.reconcile();
    turn(first, second);
    assertThat(first.owned()).hasSize(2);
    assertThat(second.owned()).hasSize(2);
    assertThat(driver.consumers(GROUP).stateText()).isEqualTo("Stable");
  }

  @Test
  void eachEpochHasItsCauseAndEachRebalanceItsLateMember() {
    SimulatedConsumer first = consumer("1");
    SimulatedConsumer second = consumer("2");
    turn(first, second);
    driver.advance(4_000);
    driver.failOver();
    turn(first, first, second);
    image = Topics.with(image, "a", 6);
    turn(first, second);
    driver.advance(40_000);
    turn(first);
    driver.advance(5_000);
    turn(first);

    assertThat(driver.events(GROUP))
        .map(it ->
            "%s %s %s"
                .formatted(
                    it.generation(), it.cause(), it.member().map(MemberName::id).orElse("-")))
        .containsExactly(
            "1 MEMBER_JOINED 1",
            "1 REBALANCE_COMPLETED -",
            "2 MEMBER_JOINED 2",
            "2 REBALANCE_COMPLETED 1",
            "3 TOPICS_CHANGED -",
            "3 REBALANCE_COMPLETED -",
            "4 SESSION_TIMEOUT 2",
            "4 REBALANCE_COMPLETED -");
    assertThat(driver.events(GROUP).get(3).durationMs()).hasValue(4_000);
  }

  /** It does not say what it has until it has come to something. */
  @Test
  void partitionsThatAMemberIsStillTakingOverAreNotReassigned() {
    SimulatedConsumer first = consumer("1");
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.NONE);
    first.beginReconciling();
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.NONE);
    SimulatedConsumer second = consumer("2");
    turn(second);
    for (int i = 0; i < 3; i++) {
      assertThat(first.heartbeat(image, false)).isEqualTo(Errors.NONE);
      turn(second);
      assertThat(second.owned()).isEmpty();
    }
    first.finishReconciling();
    assertThat(first.owned()).hasSize(4);
    turn(first, second, first, second);
    assertThat(first.owned()).hasSize(2);
    assertThat(second.owned()).hasSize(2);
  }

  @Test
  void aRegularExpressionThatWouldFillTheMemoryIsRefused() {
    for (String bomb :
        List.of("(((a{1000}){1000}){1000})", "(".repeat(9_000) + ")".repeat(9_000))) {
      SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).matching(bomb);
      assertThatThrownBy(() -> member.heartbeat(image, false))
          .hasMessageContaining("SubscribedTopicRegex is too large");
    }
  }

  /** Written before such were refused, say. */
  @Test
  void aRegularExpressionInTheLogThatIsTooLargeIsNoHarmToOthers() {
    SimulatedConsumer first = new SimulatedConsumer(driver, "1", null).matching("b.*");
    turn(first);
    ConsumerMember stored = driver.consumers(GROUP).member("1").orElseThrow();
    driver.store(
        ConsumerRecords.FORMAT.memberMetadataRecord(GROUP, withRegex(stored, "(a{1000}){1000}")));
    driver.failOver();
    SimulatedConsumer second = consumer("2");
    turn(second);
    assertThat(second.owned()).hasSize(4);
  }

  /** What was written of it holds; nobody gives up what it reads for a limit that is newer. */
  @Test
  void aRegularExpressionInTheLogThatIsTooLargeStillMatchesWhatItDid() {
    String bomb = "(a{1000}){1000}";
    SimulatedConsumer first = new SimulatedConsumer(driver, "1", null).matching("a");
    turn(first);
    ConsumerMember stored = driver.consumers(GROUP).member("1").orElseThrow();
    driver.store(ConsumerRecords.FORMAT.memberMetadataRecord(GROUP, withRegex(stored, bomb)));
    driver.store(
        ConsumerRecords.regex(
            GROUP, bomb, new ConsumerGroup.ResolvedRegex(Set.of("a", "gone"), 0, driver.nowMs())));
    driver.failOver();
    turn(first);
    assertThat(driver.consumers(GROUP).topics()).containsExactly("a");
    assertThat(first.owned()).hasSize(4);
  }

  private static ConsumerMember withRegex(ConsumerMember stored, String regex) {
    MemberMetadata said = stored.metadata();
    return stored.with(
        new MemberMetadata(
            said.instanceId(),
            said.rackId(),
            said.clientId(),
            said.clientHost(),
            said.topics(),
            Optional.of(regex),
            said.rebalanceTimeoutMs(),
            said.assignor(),
            said.classic()));
  }

  /** With many names it takes long, and others would have to wait. */
  @Test
  void precomputedRegexMatchesAreUsed() {
    ConsumerGroupHeartbeatRequestData request = first("1", 0).setSubscribedTopicRegex("b.*");
    request.setSubscribedTopicNames(List.of());
    List<String> assignors = MachineDriver.CONSUMERS.assignors();
    request.setTopicPartitions(List.of());
    assertThat(RegexSearch.regexNeedingSearch(request, 1, driver.state(), assignors, image))
        .contains("b.*");
    assertThat(RegexMatches.of("b.*", Topics.with(image, "b", 1)))
        .contains(new RegexMatches("b.*", Set.of("b")));
    GroupCommand.ConsumerHeartbeat found =
        new GroupCommand.ConsumerHeartbeat(
            request,
            1,
            new GroupCommand.Client("c", "/10.0.0.1"),
            "drawn",
            image,
            Optional.of(new RegexMatches("b.*", Set.of("a"))),
            topic -> true);
    driver.ask(found);
    assertThat(driver.consumers(GROUP).topics()).containsExactly("a");
    assertThat(RegexSearch.regexNeedingSearch(request, 1, driver.state(), assignors, image))
        .isEmpty();
  }

  /** Each is within its bounds, and was good beside the other when it was set. */
  @Test
  void aGroupWhoseMembersWouldBeSilentForLongerThanTheyMayGetsTheBrokersSettings() {
    ConsumerLimits lowered =
        new ConsumerLimits(
            10_000,
            6_000,
            60_000,
            5_000,
            5_000,
            15_000,
            0,
            10,
            List.of("uniform"),
            ConsumerLimits.Migration.DISABLED,
            600_000);
    assertThat(settings("12000", lowered)).isEqualTo(new ConsumerSettings(10_000, 5_000, 0));
    assertThat(settings("10000", lowered)).isEqualTo(new ConsumerSettings(10_000, 5_000, 0));
    assertThat(settings("9999", lowered)).isEqualTo(new ConsumerSettings(10_000, 9_999, 0));
  }

  private static ConsumerSettings settings(String heartbeatMs, ConsumerLimits limits) {
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
    MetadataRecord own =
        new MetadataRecord.ConfigChanged(
            group, "consumer.heartbeat.interval.ms", Optional.of(heartbeatMs));
    return ConsumerSettings.of(Topics.NONE.apply(List.of(own)), GROUP, limits);
  }

  /** For all brokers, as any of them may coordinate the group next. */
  @Test
  void howLongAnAssignmentIsKeptCanBeChangedForAllBrokers() {
    ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    ClusterImage changed =
        Topics.NONE.apply(
            List.of(
                new MetadataRecord.ConfigChanged(
                    brokers, "group.consumer.assignment.interval.ms", Optional.of("700"))));
    assertThat(ConsumerSettings.of(changed, GROUP, MachineDriver.CONSUMERS).assignmentIntervalMs())
        .isEqualTo(700);
  }

  @Test
  void afterAFailOverAMemberMayBeSilentForItsGroupsSession() {
    SimulatedConsumer member = consumer("1");
    turn(member);
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
    image =
        image.apply(
            List.of(
                new MetadataRecord.ConfigChanged(
                    group, "consumer.session.timeout.ms", Optional.of("60000"))));
    driver.failOver(image);
    driver.advance(59_999);
    assertThat(driver.consumers(GROUP).members()).containsOnlyKeys("1");
    driver.advance(1);
    assertThat(driver.consumers(GROUP).members()).isEmpty();
  }

  @Test
  void aMemberIsRemovedAfterItsSessionTimeout() {
    SimulatedConsumer first = consumer("1");
    SimulatedConsumer second = consumer("2");
    turn(first, second, first, second, first, second);
    driver.advance(SESSION_MS - 1);
    turn(first);
    driver.advance(1);
    turn(first);
    assertThat(first.owned()).hasSize(4);
    assertThat(second.commit(0)).contains(Errors.UNKNOWN_MEMBER_ID);
    assertThat(second.heartbeat(image, false)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aMemberThatDoesNotRevokeInTimeIsRemoved() {
    SimulatedConsumer first = consumer("1");
    turn(first);
    SimulatedConsumer second = consumer("2");
    turn(second);
    for (int i = 0; i < 4; i++) {
      first.heartbeat(image, false);
      driver.advance(SimulatedConsumer.REBALANCE_MS / 3);
    }
    turn(second);
    assertThat(driver.consumers(GROUP).members()).containsOnlyKeys("2");
    assertThat(second.owned()).hasSize(4);
  }

  @Test
  void commitsOfOldEpochsAreTakenOnlyForWhatWasKept() {
    SimulatedConsumer first = consumer("1");
    turn(first);
    int before = first.epoch();
    SimulatedConsumer second = consumer("2");
    turn(second, first, first, second);
    assertThat(first.epoch()).isGreaterThan(before);
    assertThat(commit("1", before, first.owned().iterator().next())).isEqualTo(Errors.NONE);
    assertThat(commit("1", before, second.owned().iterator().next()))
        .isEqualTo(Errors.STALE_MEMBER_EPOCH);
    assertThat(commit("1", first.epoch() + 1, first.owned().iterator().next()))
        .isEqualTo(Errors.STALE_MEMBER_EPOCH);
    assertThat(GroupReads.checkFetchingMember(driver.state(), GROUP, Optional.of("1"), before))
        .isEqualTo(Errors.STALE_MEMBER_EPOCH);
    assertThat(
            GroupReads.checkFetchingMember(driver.state(), GROUP, Optional.of("1"), first.epoch()))
        .isEqualTo(Errors.NONE);
  }

  /** A client that compares names with a pattern itself has found none yet. */
  @Test
  void aMemberMayJoinWithAnEmptyListOfTopics() {
    SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).reading();
    turn(member);
    assertThat(member.owned()).isEmpty();
    turn(member.reading("a"));
    turn(member);
    assertThat(member.owned()).hasSize(4);
  }

  /** As it does for members of the classic protocol. */
  @Test
  void anAdministratorRemovesMembersByTheirNames() {
    SimulatedConsumer first = new SimulatedConsumer(driver, "1", "i").reading("a");
    SimulatedConsumer second = consumer("2");
    turn(first, second, first, second);
    long asked =
        driver.ask(
            new GroupCommand.Leave(
                new LeaveGroupRequestData()
                    .setGroupId(GROUP)
                    .setMembers(
                        List.of(
                            new MemberIdentity().setGroupInstanceId("i"),
                            new MemberIdentity().setMemberId("2"),
                            new MemberIdentity().setMemberId("3")))));
    assertThat(driver.requireResponse(asked, LeaveGroupResponseData.class).members())
        .extracting(member -> Errors.forCode(member.errorCode()))
        .containsExactly(Errors.NONE, Errors.NONE, Errors.UNKNOWN_MEMBER_ID);
    assertThat(driver.consumers(GROUP).members()).isEmpty();
  }

  private Errors commit(String member, int epoch, PartitionId partition) {
    return commit(member, epoch, partition, "a");
  }

  private Errors commit(String member, int epoch, PartitionId partition, String topic) {
    return OffsetManager.checkMember(
            new GroupStep(driver.state(), driver.nowMs()),
            Commands.commit(member, epoch, new TopicPartition(topic, partition.number()), 0, ""))
        .apply(new TopicIdPartition(partition.topic(), partition.number(), topic));
  }

  /**
   * It stays in its epoch while there is more that it has to give up (seed 37161 of the simulated
   * cluster's groups). Apache Kafka takes such a commit.
   */
  @Test
  void aReassignedPartitionCannotBeCommittedEvenInTheSameEpoch() {
    image = Topics.with(Topics.NONE, "a", 6);
    SimulatedConsumer first = consumer("1");
    turn(first);
    int epoch = first.epoch();
    SimulatedConsumer second = consumer("2");
    turn(second, first);
    SimulatedConsumer third = consumer("3");
    turn(third);
    Set<PartitionId> kept = first.owned();
    turn(first, second);
    assertThat(first.epoch()).isEqualTo(epoch);
    assertThat(second.owned()).isNotEmpty();
    assertThat(commit("1", epoch, second.owned().iterator().next()))
        .isEqualTo(Errors.STALE_MEMBER_EPOCH);
    for (PartitionId each : kept) {
      assertThat(commit("1", epoch, each)).isEqualTo(Errors.NONE);
    }
    assertThat(commit("1", epoch, new PartitionId(Topics.id("b"), 0), "b"))
        .as("what the group does not read")
        .isEqualTo(Errors.NONE);
  }

  /**
   * It says what it has, is told to have just that, and has nothing to report: it was waited for
   * until it was taken out (seed 41789 of the simulated cluster's groups).
   */
  @Test
  void aMemberThatMissedTheAssignmentOfRevokedPartitionsStays() {
    SimulatedConsumer first = consumer("1");
    SimulatedConsumer second = consumer("2");
    turn(first, second, first, second, first, second);
    second.leave(image);
    first.heartbeat(image, true);
    assertThat(driver.consumers(GROUP).member("1").orElseThrow().current().assigned()).hasSize(4);
    assertThat(first.owned()).hasSize(2);
    SimulatedConsumer third = consumer("3");
    turn(third);
    for (int i = 0; i < 5; i++) {
      turn(first, third);
    }
    assertThat(third.owned()).hasSize(2);
    driver.advance(SESSION_MS - 1);
    assertThat(driver.consumers(GROUP).members()).containsOnlyKeys("1", "3");
  }

  /** Such a heartbeat does not show that a response was heard, but it had what it has no more. */
  @Test
  void aMemberThatSendsOnlyFullHeartbeatsCanRevoke() {
    SimulatedConsumer first = consumer("1");
    turn(first);
    SimulatedConsumer second = consumer("2");
    turn(second, first.reading("a"));
    assertThat(first.owned()).hasSize(2);
    turn(first.reading("a"), second);
    assertThat(second.owned()).hasSize(2);
  }

  /**
   * The second coordinator waits for one more heartbeat, because a full one does not show that the
   * member has received the revocation. The third has no report at all.
   */
  @Test
  void aRevocationThatOnlyThePreviousCoordinatorHeardOfIsReportedAgain() {
    SimulatedConsumer first = consumer("1");
    SimulatedConsumer second = consumer("2");
    turn(first, second, first);
    driver.failOver();
    turn(first.reading("a"));
    driver.failOver();
    turn(second);
    assertThat(second.owned()).isEmpty();
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    turn(first, second);
    assertThat(second.owned()).hasSize(2);
    driver.advance(SimulatedConsumer.REBALANCE_MS);
    assertThat(driver.consumers(GROUP).members()).containsOnlyKeys("1", "2");
  }

  @Test
  void aMemberThatIsStillRevokingAfterAFailoverIsAskedOnceAndKeepsItsPartitions() {
    SimulatedConsumer first = consumer("1");
    SimulatedConsumer second = consumer("2");
    turn(first, second);
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.NONE);
    driver.failOver();
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.NONE);
    assertThat(first.heartbeat(image, false)).isEqualTo(Errors.NONE);
    turn(second);
    assertThat(second.owned()).isEmpty();
    first.reconcile();
    turn(first, second);
    assertThat(second.owned()).hasSize(2);
  }

  @Test
  void aStaticMemberComesBackToWhatItHad() {
    SimulatedConsumer first = new SimulatedConsumer(driver, "1", "i").reading("a");
    SimulatedConsumer second = consumer("2");
    turn(first, second, first, second, first, second);
    Set<PartitionId> had = first.owned();
    int epoch = driver.consumers(GROUP).epoch();
    SimulatedConsumer again = new SimulatedConsumer(driver, "3", "i").reading("a");
    assertThat(again.heartbeat(image, false)).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
    first.leave(image);
    turn(again, second);
    assertThat(again.owned()).isEqualTo(had);
    assertThat(driver.consumers(GROUP).epoch()).isEqualTo(epoch);
    assertThat(driver.consumers(GROUP).members()).containsOnlyKeys("2", "3");
    assertThat(first.ask(first("1", 5).setInstanceId("i"), image).errorCode())
        .isEqualTo(Errors.FENCED_INSTANCE_ID.code());
  }

  @Test
  void regularExpressionsFollowTheTopics() {
    SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).matching("b-.*");
    turn(member);
    assertThat(member.owned()).isEmpty();
    image = Topics.with(image, "b-1", 2);
    turn(member);
    assertThat(member.owned()).isEqualTo(of("b-1", 0, 1));
    image = Topics.with(Topics.without(image, "b-1"), "b-2", 1);
    turn(member, member, member);
    assertThat(member.owned()).isEqualTo(of("b-2", 0));
    member.reading("a").matching("");
    turn(member, member, member);
    assertThat(member.owned()).isEqualTo(of("a", 0, 1, 2, 3));
    assertThat(driver.consumers(GROUP).regexes()).isEmpty();
  }

  /** With many names that takes long, and other groups would have to wait. */
  @Test
  void aNewLeaderFindsOutWhatARegularExpressionMatchesBeforeItDecides() {
    image = Topics.with(image, "b-1", 1);
    SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).matching("b-.*");
    SimulatedConsumer other = consumer("2");
    turn(member, other);
    driver.failOver();
    image = Topics.with(image, "b-2", 1);
    turn(other);
    assertThat(driver.consumers(GROUP).topics()).containsExactly("a", "b-1");
    turn(member);
    assertThat(driver.consumers(GROUP).topics()).containsExactly("a", "b-1", "b-2");
    image = Topics.with(image, "b-3", 1);
    turn(other);
    assertThat(driver.consumers(GROUP).topics()).containsExactly("a", "b-1", "b-2", "b-3");
  }

  @Test
  void aRegularExpressionThatWasForgottenIsLookedAtBeforeItIsDecidedAgain() {
    SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).matching("a.*");
    turn(member, consumer("2"));
    ConsumerGroupHeartbeatRequestData request = first("1", 0).setSubscribedTopicRegex("a.*");
    List<String> assignors = MachineDriver.CONSUMERS.assignors();
    assertThat(RegexSearch.regexNeedingSearch(request, 1, driver.state(), assignors, image))
        .isEmpty();
    member.leave(image);
    assertThat(RegexSearch.regexNeedingSearch(request, 1, driver.state(), assignors, image))
        .contains("a.*");
  }

  private static ConsumerGroupHeartbeatRequestData first(String id, int epoch) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId(id)
        .setMemberEpoch(epoch)
        .setRebalanceTimeoutMs(1_000)
        .setSubscribedTopicNames(List.of("a"))
        .setTopicPartitions(List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0, uniform, a, INVALID_REQUEST",
    "m, -3, uniform, a, INVALID_REQUEST",
    "m, -2, uniform, a, INVALID_REQUEST",
    "m, 0, best, a, UNSUPPORTED_ASSIGNOR",
    "m, 0, uniform, (, INVALID_REGULAR_EXPRESSION",
    "m, 3, uniform, a, GROUP_ID_NOT_FOUND",
  })
  void invalidHeartbeatsAreRefused(
      String id, int epoch, String assignor, String regex, Errors error) {
    SimulatedConsumer asks = consumer("any");
    assertThat(
            asks.ask(
                    first(id, epoch).setServerAssignor(assignor).setSubscribedTopicRegex(regex),
                    image)
                .errorCode())
        .isEqualTo(error.code());
    assertThat(driver.state().groups()).isEmpty();
  }

  @Test
  void epochsThatAreNotTheMembersOwnAreFenced() {
    SimulatedConsumer member = consumer("1");
    turn(member);
    for (int epoch : List.of(member.epoch() + 1, 99)) {
      assertThat(member.ask(first("1", epoch), image).errorCode())
          .isEqualTo(Errors.FENCED_MEMBER_EPOCH.code());
    }
    assertThat(member.ask(first("2", 1), image).errorCode())
        .isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
  }

  @Test
  void aStaticMemberThatReturnsKeepsNothingOfItsOldSubscription() {
    image = Topics.with(image, "b", 1);
    SimulatedConsumer old = new SimulatedConsumer(driver, "1", "one").matching("b");
    turn(old.assignedBy("range"));
    old.leave(image);
    SimulatedConsumer returned = new SimulatedConsumer(driver, "2", "one").reading("a");
    turn(returned);
    assertThat(returned.owned()).isEqualTo(of("a", 0, 1, 2, 3));
    assertThat(driver.consumers(GROUP).member("2").orElseThrow().metadata().assignor()).isEmpty();
  }

  @Test
  void aPartitionIsDescribedAsItsOwnersUntilItIsRevoked() {
    SimulatedConsumer first = consumer("1");
    turn(first, consumer("2"));
    first.heartbeat(image, false);
    var described =
        ConsumerReads.describe(driver.state(), GROUP, image, MachineDriver.CONSUMERS).orElseThrow();
    assertThat(
            described.members().getFirst().assignment().topicPartitions().getFirst().partitions())
        .containsExactly(0, 1, 2, 3);
  }

  @Test
  void aMemberCannotJoinAgainAsAnotherInstance() {
    SimulatedConsumer away = new SimulatedConsumer(driver, "1", "one").reading("a");
    turn(away, consumer("2"));
    away.leave(image);
    SimulatedConsumer same = new SimulatedConsumer(driver, "2", "one").reading("a");
    assertThat(same.ask(same.request(), image).errorCode())
        .isEqualTo(Errors.INVALID_REQUEST.code());
    assertThat(driver.consumers(GROUP).members()).containsOnlyKeys("1", "2");
  }

  @Test
  void theOrderOfTheConfiguredAssignorsBreaksATie() {
    turn(consumer("1").assignedBy("uniform"), consumer("2").assignedBy("range"));
    for (List<String> order : List.of(List.of("range", "uniform"), List.of("uniform", "range"))) {
      ConsumerLimits limits =
          new ConsumerLimits(1, 1, 1, 1, 1, 1, 0, 2, order, ConsumerLimits.Migration.DISABLED, 1);
      assertThat(new ConsumerTargets(limits).assignor(driver.consumers(GROUP)).name())
          .isEqualTo(order.getFirst());
    }
  }
}
