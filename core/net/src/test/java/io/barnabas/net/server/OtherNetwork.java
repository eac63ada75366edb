package io.barnabas.net.server;

import io.barnabas.world.Clock;
import io.barnabas.world.Counters;
import io.barnabas.world.Disk;
import io.barnabas.world.Network;
import io.barnabas.world.Randomness;
import io.barnabas.world.Threads;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.tasks.TaskBoard;

/** A world whose network is replaced. */
public record OtherNetwork(World real, Network network) implements World {
  @Override
  public Clock clock() {
    return real.clock();
  }

  @Override
  public Threads threads() {
    return real.threads();
  }

  @Override
  public Disk disk() {
    return real.disk();
  }

  @Override
  public Counters counters() {
    return real.counters();
  }

  @Override
  public TaskBoard tasks() {
    return real.tasks();
  }

  @Override
  public HeapAccount heap() {
    return real.heap();
  }

  @Override
  public Randomness randomness() {
    return real.randomness();
  }
}
