package io.barnabas.log;

import io.barnabas.world.simulated.seeds.SeedRange;

/** Runs many seeds of {@link EngineRun}: {@code java ... ManyEngineSeeds first count}. */
final class ManyEngineSeeds {
  private ManyEngineSeeds() {}

  /** As {@link SeedRange} takes them. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] args) {
    new SeedRange(args).run(EngineRun::run, System.out);
  }
}
