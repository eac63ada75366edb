package io.barnabas.groups.history;

import static io.barnabas.groups.machine.Commands.GROUP;
import static io.barnabas.groups.machine.Commands.REBALANCE_MS;
import static io.barnabas.groups.machine.Commands.SESSION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.machine.Commands;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.MemberName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The events of a classic group and of its offsets. */
class GroupHistoryTest {
  private static final long RETENTION_MS = 1_000_000;
  private static final long EXPIRY_INTERVAL_MS = 500_000;
  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final GroupLimits LIMITS =
      new GroupLimits(6_000, 60_000, 0, 10, 10, RETENTION_MS, EXPIRY_INTERVAL_MS);

  private MachineDriver driver = new MachineDriver(LIMITS).storingHistories();
  private final Commands commands = new Commands();

  @AfterEach
  void recordsSayTheSame() {
    driver.checkRecords();
  }

  /** Sends a newcomer's two requests, and returns its id. */
  private String join(String reason) {
    long first = driver.ask(commands.join("", null, "range"));
    String id = driver.requireResponse(first, JoinGroupResponseData.class).memberId();
    GroupCommand.Join join = commands.join(id, null, "range");
    join.request().setReason(reason);
    driver.ask(join);
    driver.advance(0);
    return id;
  }

  private void syncAll() {
    int generation = driver.group(GROUP).generation();
    driver
        .group(GROUP)
        .members()
        .keySet()
        .forEach(id -> driver.ask(Commands.sync(id, generation, Map.of())));
  }

  private void commitFromOutside(String client, long offset) {
    GroupCommand.Commit plain = Commands.commit("", -1, T0, offset, "");
    Optional<GroupCommand.Client> by = Optional.of(new GroupCommand.Client(client, "/10.0.0.2"));
    driver.ask(new GroupCommand.Commit(plain.request(), plain.version(), Optional.empty(), by));
  }

  private List<GroupEvent> events() {
    return driver.events(GROUP);
  }

  @Test
  void rebalancesAreLoggedInKafkasWordsOnceAndOutlastAFailover() {
    String first = join("need a share");
    syncAll();
    String second = join("");
    driver.advance(2_000);
    driver.ask(commands.join(first, null, "range"));
    syncAll();
    driver.advance(SESSION_MS - 1);
    driver.ask(Commands.heartbeat(first, 2));
    driver.advance(1);

    String client = " (client client at 10.0.0.1)";
    List<String> lines =
        List.of(
            "Preparing to rebalance group g with old generation 0 (reason: Adding new member "
                + first
                + client
                + "; client reason: need a share)",
            "Stabilized group g generation 1 with 1 member in 0 ms",
            "Preparing to rebalance group g with old generation 1 (reason: Adding new member "
                + second
                + client
                + ")",
            "Stabilized group g generation 2 with 2 members in 2000 ms, waiting longest for "
                + first
                + client,
            "Preparing to rebalance group g with old generation 2 (reason: Member "
                + second
                + client
                + " in group g has failed, removing it from the group: it sent no heartbeat within"
                + " the session timeout of 10000 ms)");
    assertThat(driver.logged()).isEqualTo(lines);
    driver.failOver();
    assertThat(driver.logged()).isEqualTo(lines);
    assertThat(events().stream().map(event -> event.message(GROUP))).isEqualTo(lines);
  }

  @Test
  void aMemberThatDoesNotRejoinIsNamedAsLate() {
    String slow = join("");
    syncAll();
    join("");
    for (int ms = 0; ms < REBALANCE_MS; ms += 5_000) {
      driver.ask(Commands.heartbeat(slow, 1));
      driver.advance(5_000);
    }
    syncAll();

    GroupEvent removal = events().get(3);
    assertThat(removal.cause()).isEqualTo(GroupCause.REJOIN_TIMEOUT);
    assertThat(removal.member().map(MemberName::id)).contains(slow);
    assertThat(events().getLast().member()).isEqualTo(removal.member());
    assertThat(events().getLast().durationMs()).hasValue(REBALANCE_MS);
  }

  @Test
  void heartbeatsAndOrdinaryCommitsAreNoEvents() {
    commitFromOutside("assigns-itself", 1);
    commitFromOutside("assigns-itself", 2);
    assertThat(events()).isEmpty();
    String member = join("");
    syncAll();
    GroupHistories before = driver.state().histories();
    driver.ask(Commands.heartbeat(member, 1));
    driver.ask(Commands.commit(member, 1, T0, 0, ""));
    assertThat(driver.state().histories()).isSameAs(before);
  }

  @Test
  void resetsComeFromAdminsOrGoBack() {
    commitFromOutside("adminclient-1", 9);
    driver.advance(60_000);
    commitFromOutside("script", 4);
    commitFromOutside("script", 3);
    driver.ask(Commands.leave(join("")));
    commitFromOutside("script", 7);
    commitFromOutside("script", 8);
    commitFromOutside("script", 2);

    assertThat(driver.logged())
        .filteredOn(line -> line.contains("committed offsets"))
        .map(line -> line.substring(line.indexOf("were ")))
        .containsExactly(
            "were reset by client adminclient-1 at 10.0.0.2: t-0 from none to 9",
            "were reset by client script at 10.0.0.2: t-0 from 9 to 4",
            "were set by client script at 10.0.0.2, which is no member: t-0 from 3 to 7",
            "were reset by client script at 10.0.0.2: t-0 from 8 to 2");
  }

  @Test
  void aStormOfRebalancesStaysBoundedAndKeepsTheReset() {
    commitFromOutside("adminclient-1", 9);
    for (int i = 0; i < 200; i++) {
      driver.ask(Commands.leave(join("\uD83D\uDE00".repeat(5_000))));
    }

    assertThat(driver.state().histories().of(GROUP).encoded().size())
        .isBetween(GroupHistories.MAX_BYTES_PER_GROUP / 2, GroupHistories.MAX_BYTES_PER_GROUP);
    assertThat(events().getFirst().cause()).isEqualTo(GroupCause.OFFSETS_RESET);
    assertThat(events().getLast().generation()).isEqualTo(driver.group(GROUP).generation());
    assertThat(events().stream().flatMap(event -> event.clientReason().stream()))
        .containsOnly("\uD83D\uDE00".repeat(126) + "...");
  }

  @Test
  void overTheirBudgetHistoriesDoNotGrow() {
    join("");
    GroupHistories full = driver.state().histories().withLimits(1, true);
    GroupHistory history = full.of(GROUP);
    for (int i = 0; i < 100; i++) {
      history = history.with(events().getFirst(), full.maxBytesOf(GROUP));
    }
    assertThat(history.encoded().size()).isLessThanOrEqualTo(512);
  }

  @Test
  void theHistoryGoesWithItsGroup() {
    driver.ask(Commands.leave(join("")));
    driver.ask(new GroupCommand.DeleteGroup(GROUP));
    assertThat(driver.state().histories().bytes()).isZero();
    driver.checkRecords();

    driver.ask(Commands.leave(join("")));
    driver.advance(EXPIRY_INTERVAL_MS);
    assertThat(driver.state().histories().bytes()).isZero();
  }

  @Test
  void theExpiryOfOffsetsOutlastsItsGroupForAWeek() {
    commitFromOutside("adminclient-1", 9);
    driver.advance(RETENTION_MS);
    driver.failOver();

    assertThat(driver.state().group(GROUP)).isEmpty();
    assertThat(events().stream().map(event -> event.message(GROUP)))
        .containsExactly(
            "Group g: The committed offsets of 1 partition expired: t-0 from 9 to none");
    driver.advance(TimeUnit.DAYS.toMillis(7) + EXPIRY_INTERVAL_MS);
    assertThat(driver.state().histories().bytes()).isZero();
  }

  @Test
  void aDeletedTopicIsTheCauseOfItsLostOffsets() {
    commitFromOutside("assigns-itself", 9);
    driver.delete(T0.topic(), true);
    driver.advance(0);
    assertThat(events()).map(GroupEvent::cause).containsExactly(GroupCause.TOPIC_DELETED);
  }

  @Test
  void belowItsLevelTheHistoryIsLoggedButNotStored() {
    driver = new MachineDriver(LIMITS);
    join("");
    syncAll();
    assertThat(events()).hasSize(2);
    assertThat(driver.logged()).hasSize(2);
    driver.failOver();
    assertThat(events()).isEmpty();
  }
}
