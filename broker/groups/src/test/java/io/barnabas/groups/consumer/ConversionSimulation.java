package io.barnabas.groups.consumer;

import static io.barnabas.groups.machine.Commands.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.consumer.SimulatedClassicConsumer.Phase;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.Randomness;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A group whose consumers restart with either protocol at any moment, while topics change and the
 * coordinator moves. No partition ever has two owners, counting those that still revoke it, and no
 * consumer gets a fatal error. After each burst of changes, every partition gets exactly one owner.
 */
final class ConversionSimulation {
  private static final int BURSTS = 12;
  private static final int MAX_BURST_STEPS = 120;
  private static final int MAX_QUIET_MS = 150_000;
  private static final int QUIET_STEP_MS = 2_500;
  private static final int ROUNDS_PER_QUIET_STEP = 4;
  private static final List<String> TOPICS = List.of("a", "b");

  /** One application, which runs at most one consumer at a time. */
  private static final class Application {
    final @Nullable String instanceId;
    final List<String> topics;
    Optional<SimulatedClassicConsumer> classic = Optional.empty();
    Optional<SimulatedConsumer> modern = Optional.empty();

    Application(@Nullable String instanceId, List<String> topics) {
      this.instanceId = instanceId;
      this.topics = topics;
    }

    boolean isRunning() {
      return modern.isPresent() || classic.filter(it -> it.phase() != Phase.REFUSED).isPresent();
    }
  }

  private final Randomness random;
  private final MachineDriver driver;
  private final List<Application> applications = new ArrayList<>();
  private final Set<ClassicGroup.State> upgradedStates = EnumSet.noneOf(ClassicGroup.State.class);
  private ClusterImage image = Topics.with(Topics.with(Topics.NONE, "a", 4), "b", 2);
  private int ids;

  private ConversionSimulation(long seed) {
    random = new SimulatedWorld(seed, SimulationOptions.defaults()).randomness();
    ConsumerLimits.Migration migration =
        random.nextInt(5) == 0
            ? ConsumerLimits.Migration.UPGRADE
            : ConsumerLimits.Migration.BIDIRECTIONAL;
    driver =
        new MachineDriver(
            new GroupLimits(6_000, 60_000, 1_000, 100, 4_096, Long.MAX_VALUE / 2, 600_000),
            MachineDriver.consumers(random.nextInt(2) * 1_000, migration));
    driver.change(_ -> image);
    for (int i = 1 + random.nextInt(4); i > 0; i--) {
      applications.add(
          new Application(
              random.nextInt(2) == 0 ? "static-" + i : null,
              random.nextInt(4) == 0 ? List.of("a") : TOPICS));
    }
  }

  /** Runs one seed, and returns the states in which a classic group was converted. */
  static Set<ClassicGroup.State> run(long seed) {
    ConversionSimulation simulation = new ConversionSimulation(seed);
    for (int burst = 0; burst < BURSTS; burst++) {
      for (int left = simulation.random.nextInt(MAX_BURST_STEPS); left > 0; left--) {
        simulation.step();
        simulation.checkOwners();
      }
      simulation.settle();
    }
    simulation.driver.checkRecords();
    return simulation.upgradedStates;
  }

  private void step() {
    Application application = applications.get(random.nextInt(applications.size()));
    switch (random.nextInt(60)) {
      case 0 -> restart(application, false);
      case 1, 2, 3 -> restart(application, true);
      case 4 -> stop(application);
      case 5 -> changeTopic(TOPICS.get(random.nextInt(TOPICS.size())));
      case 6 -> {
        driver.failOver();
        applications.forEach(it -> it.classic.ifPresent(SimulatedClassicConsumer::failOver));
      }
      case 7 -> application.classic.ifPresent(SimulatedClassicConsumer::disconnect);
      case 8, 9, 10 -> driver.advance(random.nextInt(2_000));
      case 11 -> driver.advance(random.nextInt(4) == 0 ? random.nextInt(70_000) : 0);
      default -> work(application, random.nextInt(20) == 0);
    }
  }

  private void stop(Application application) {
    // A static consumer of the classic protocol never sends LeaveGroup.
    if (application.instanceId == null && random.nextInt(4) > 0) {
      application.classic.ifPresent(SimulatedClassicConsumer::leave);
    }
    if (random.nextInt(4) > 0) {
      application.modern.ifPresent(it -> it.leave(image));
    }
    application.classic = Optional.empty();
    application.modern = Optional.empty();
  }

  private void restart(Application application, boolean isClassic) {
    stop(application);
    String name = random.nextInt(10) + "m" + ids++;
    if (isClassic) {
      List<String> assignors =
          random.nextInt(3) == 0
              ? SimulatedClassicConsumer.EAGER
              : SimulatedClassicConsumer.COOPERATIVE;
      application.classic =
          Optional.of(
              new SimulatedClassicConsumer(
                  driver, name, application.instanceId, assignors, application.topics));
    } else {
      application.modern =
          Optional.of(
              new SimulatedConsumer(driver, name, application.instanceId)
                  .reading(application.topics.toArray(String[]::new)));
    }
  }

  /** Adds a partition to the topic, or creates it again with perhaps fewer partitions. */
  private void changeTopic(String name) {
    int partitions = image.topicByName(name).orElseThrow().partitions().size();
    image =
        random.nextInt(3) == 0
            ? Topics.createdAgain(image, name, new Uuid(1, ids++), 1 + random.nextInt(partitions))
            : Topics.with(image, name, partitions + 1);
    driver.change(_ -> image);
  }

  private void work(Application application, boolean losesResponse) {
    application.classic.ifPresent(it -> it.step(image));
    application.modern.ifPresent(it -> {
      Optional<ClassicGroup> before = driver.state().classic(GROUP);
      Errors error = it.heartbeat(image, losesResponse);
      if (before.isPresent()) {
        assertThat(error)
            .as("the error for %s, which is fatal", it.id())
            .isNotEqualTo(Errors.GROUP_ID_NOT_FOUND);
      }
      if (error == Errors.NONE) {
        assertThat(it.epoch()).as("the epoch of a member that has joined").isPositive();
        before.ifPresent(group -> upgradedStates.add(group.state()));
      }
      it.reconcile();
    });
  }

  private void checkOwners() {
    Optional<ConsumerGroup> group = driver.state().group(GROUP, ConsumerGroup.class);
    Map<PartitionId, String> holders = new HashMap<>();
    for (ConsumerMember member : group.map(it -> it.members().values()).orElse(List.of())) {
      own(holders, member.id(), member.current().assigned().keySet());
      own(holders, member.id(), member.current().revoking().keySet());
    }
    Map<PartitionId, String> readers = new HashMap<>();
    for (Application application : applications) {
      application.classic.ifPresent(it -> {
        if (isLeftBehind(it)) {
          it.forfeit();
        }
        own(readers, it.id(), it.entitled());
      });
      application
          .modern
          .filter(it ->
              group
                  .flatMap(known -> known.member(it.id()))
                  .filter(member -> member.epoch() != EpochMember.STATIC_LEAVE_EPOCH)
                  .isPresent())
          .ifPresent(it -> own(readers, it.id(), it.owned()));
    }
  }

  /** Returns whether the member was removed, or is static and has missed a whole join phase. */
  private boolean isLeftBehind(SimulatedClassicConsumer member) {
    boolean hasMissedJoinPhase =
        member.phase() != Phase.JOINING
            && driver
                .state()
                .classic(GROUP)
                .filter(it -> it.is(ClassicGroup.State.COMPLETING))
                .filter(it -> it.generation() != member.generation())
                .isPresent();
    return hasMissedJoinPhase
        || driver
            .state()
            .group(GROUP)
            .filter(it -> it.members().containsKey(member.id()))
            .isEmpty();
  }

  private void own(Map<PartitionId, String> owners, String member, Set<PartitionId> partitions) {
    for (PartitionId partition : partitions) {
      String other = owners.put(partition, member);
      if (other != null && image.topicById(partition.topic()).isPresent()) {
        throw new AssertionError(
            "%s has two owners: %s and %s".formatted(partition, other, member));
      }
    }
  }

  /**
   * Lets the consumers work undisturbed until each partition has one owner. The limit allows for
   * the timeouts of members that have stopped.
   */
  private void settle() {
    for (long passedMs = 0; passedMs < MAX_QUIET_MS; passedMs += QUIET_STEP_MS) {
      for (int round = 0; round < ROUNDS_PER_QUIET_STEP; round++) {
        for (Application application : applications) {
          work(application, false);
          checkOwners();
        }
      }
      if (owned().equals(subscribed())) {
        return;
      }
      driver.advance(QUIET_STEP_MS);
    }
    assertThat(owned()).as("the owned partitions in the end").isEqualTo(subscribed());
  }

  private List<TopicPartition> subscribed() {
    Set<String> topics = new TreeSet<>();
    applications.stream().filter(Application::isRunning).forEach(it -> topics.addAll(it.topics));
    return SimulatedClassicConsumer.partitions(topics, image);
  }

  private List<TopicPartition> owned() {
    List<TopicPartition> owned = new ArrayList<>();
    for (Application application : applications) {
      application.classic.ifPresent(it -> owned.addAll(it.owned()));
      application.modern.ifPresent(it -> it.owned().forEach(each -> owned.add(named(each))));
    }
    owned.sort(SimulatedClassicConsumer.ORDER);
    return owned;
  }

  private TopicPartition named(PartitionId partition) {
    return new TopicPartition(
        image.topicById(partition.topic()).map(it -> it.name()).orElse("a deleted topic"),
        partition.number());
  }
}
