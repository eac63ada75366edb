package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.coordinator.runtime.ExampleMachine.Command;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.DisconnectException;

/** Posts notes on another node, which is made up, takes its time and may fail. */
final class FakeRemoteTasks implements RemoteTasks<ExampleMachine.State, Command, String> {
  private final World world;

  /** Each try, as {@code name@epoch}. */
  private final List<String> tries = new ArrayList<>();

  private int running;
  private int mostRunning;

  /** How long each try takes. */
  long delayMs = 10;

  /** How many of the next tries fail, as if the other node was gone. */
  int failures;

  /** How many of the next tries fail by a defect. */
  int defects;

  FakeRemoteTasks(World world) {
    this.world = world;
  }

  @Override
  public Set<String> dueTasks(ExampleMachine.State state) {
    return state.toPost();
  }

  @Override
  public Command execute(String name, int leaderEpoch) {
    tries.add(name + "@" + leaderEpoch);
    running++;
    mostRunning = Math.max(mostRunning, running);
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(delayMs));
    running--;
    if (failures > 0) {
      failures--;
      throw new DisconnectException("The other node is gone");
    }
    if (defects > 0) {
      defects--;
      throw new IllegalStateException("a defect");
    }
    return new Command.Write(name, ExampleMachine.POSTED);
  }

  List<String> tries() {
    return List.copyOf(tries);
  }

  int mostRunning() {
    return mostRunning;
  }
}
