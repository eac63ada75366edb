package io.barnabas.groups.streams;

import static io.barnabas.groups.streams.StreamsRequests.GROUP;
import static io.barnabas.groups.streams.StreamsRequests.reading;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.topology.Task;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Members of a streams group come, go, crash and miss responses, while topics grow and coordinators
 * change. No active task runs twice, no process has a task twice, and in the end all tasks run.
 */
@Tag("seeded")
class StreamsSequencesTest {
  private static final Seeds SEEDS = Seeds.scaled(60);
  private static final int STEPS = 100;
  private static final int STATEFUL_TASKS = 4;

  /** Behaves like Kafka's client, but starts and stops its tasks as soon as it hears of that. */
  private static final class Member {
    final String id;
    int epoch;
    Set<Task> running = Set.of();
    boolean hasTold;

    Member(String id) {
      this.id = id;
    }

    void beat(MachineDriver driver, boolean missesResponse) {
      StreamsGroupHeartbeatRequestData request =
          hasTold
              ? StreamsRequests.heartbeat(id, epoch)
              : StreamsRequests.heartbeat(id, epoch, running);
      if (epoch == 0) {
        request = StreamsRequests.join(id, reading("0", "plain"), reading("1", "in", "log"));
      }
      StreamsGroupHeartbeatResponseData response = StreamsRequests.send(driver, request).response();
      hasTold = !missesResponse;
      if (missesResponse) {
        return;
      }
      Errors error = Errors.forCode(response.errorCode());
      if (error == Errors.NONE) {
        epoch = response.memberEpoch();
        Set<Task> next = StreamsRequests.tasks(response).orElse(running);
        hasTold = next.equals(running);
        running = next;
      } else {
        assertThat(error)
            .isIn(
                Errors.FENCED_MEMBER_EPOCH,
                Errors.UNKNOWN_MEMBER_ID,
                Errors.GROUP_ID_NOT_FOUND,
                Errors.GROUP_MAX_SIZE_REACHED);
        epoch = 0;
        running = Set.of();
      }
    }
  }

  @Test
  void tasksRunOnceAndInTheEndAllRun() {
    for (long seed : SEEDS) {
      try {
        run(new SplittableRandom(seed));
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void run(SplittableRandom random) {
    MachineDriver driver =
        new MachineDriver(new GroupLimits(6_000, 60_000, 0, 3, 10, 1_000, 9_000));
    driver.change(
        image -> Topics.with(Topics.with(image, "in", STATEFUL_TASKS), "log", STATEFUL_TASKS));
    driver.change(image -> Topics.with(image, "plain", 1));
    List<Member> members = new ArrayList<>();
    int plain = 1;
    for (int step = 0; step < STEPS; step++) {
      int what = members.isEmpty() ? 0 : random.nextInt(24);
      switch (what) {
        case 0, 1 -> members.add(new Member("abc".charAt(random.nextInt(3)) + "" + step));
        case 2 ->
            StreamsRequests.send(driver, StreamsRequests.heartbeat(take(members, random), -1));
        case 3 -> take(members, random);
        case 4 -> {
          driver.failOver();
          members.forEach(member -> member.hasTold = false);
        }
        case 5 -> {
          int partitions = ++plain;
          driver.change(image -> Topics.with(image, "plain", partitions));
        }
        case 6 -> setStandbys(driver, random.nextInt(3));
        case 7, 8, 9 -> driver.advance(random.nextInt(9_000));
        default -> members.get(random.nextInt(members.size())).beat(driver, random.nextInt(6) == 0);
      }
      checkOnce(driver, members);
    }
    members.subList(Math.min(members.size(), 5), members.size()).clear();
    members.add(new Member("a"));
    for (int round = 0; round < 20; round++) {
      members.forEach(member -> member.beat(driver, false));
      checkOnce(driver, members);
      driver.advance(MachineDriver.STREAMS.heartbeatIntervalMs());
    }
    StreamsGroup group = driver.state().group(GROUP, StreamsGroup.class).orElseThrow();
    assertThat(group.stateText()).isEqualTo("Stable");
    members.forEach(member -> assertThat(member.running).isEqualTo(group.targetOf(member.id)));
    assertThat(members.stream().flatMap(member -> member.running.stream()))
        .filteredOn(task -> task.role() == Task.Role.ACTIVE)
        .hasSize(STATEFUL_TASKS + plain);
  }

  private static String take(List<Member> members, SplittableRandom random) {
    return members.remove(random.nextInt(members.size())).id;
  }

  private static void setStandbys(MachineDriver driver, int count) {
    MetadataRecord setting =
        new MetadataRecord.ConfigChanged(
            new ConfigResource(ConfigResource.Type.GROUP, GROUP),
            "streams.num.standby.replicas",
            Optional.of(Integer.toString(count)));
    driver.change(image -> image.apply(List.of(setting)));
  }

  /** A member that the group has removed may still run tasks. It cannot commit them. */
  private static void checkOnce(MachineDriver driver, List<Member> members) {
    List<Task> active = new ArrayList<>();
    List<String> inProcesses = new ArrayList<>();
    for (Member member : members) {
      if (driver
          .state()
          .group(GROUP, StreamsGroup.class)
          .flatMap(group -> group.member(member.id))
          .isPresent()) {
        for (Task task : member.running) {
          inProcesses.add(member.id.charAt(0) + " " + task.withRole(Task.Role.ACTIVE));
          if (task.role() == Task.Role.ACTIVE) {
            active.add(task);
          }
        }
      }
    }
    assertThat(active).doesNotHaveDuplicates();
    assertThat(inProcesses).doesNotHaveDuplicates();
  }
}
