package io.barnabas.world.simulated.mutation;

/**
 * Says which bug is active. The changed classes read it, so it is public and static; each {@link
 * MutatedClasses} has its own.
 */
public final class ActiveMutation {
  /** The number of the active bug; 0 for none. */
  @SuppressWarnings("NonFinalStaticField")
  public static int number;

  private ActiveMutation() {}
}
