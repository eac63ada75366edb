package io.barnabas.mirror.control;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap share and background task of mirrors. */
public final class MirrorDeclarations {
  public static final HeapShare MIRRORED_OFFSETS =
      HeapShare.named(
              "mirrored_offsets",
              "the offsets that mirrors have committed, and earlier ones, up to 32 MiB for each"
                  + " mirror")
          .percentOfHeap(0.2, 3)
          .minLimitMib(32)
          .degradesAtLimit(
              "A further group counts as used here, so its offsets only move forward. A forced"
                  + " promotion moves groups further back.");

  public static final BackgroundTask MIRRORS =
      BackgroundTask.named(
              "MIRRORS",
              Retries.whileDue(20, 90),
              "follows the topics, settings, offsets, ACLs and quotas of a mirror's source")
          .whileFailing(
              "The copy may differ from its source.",
              "Run 'barnabas mirror status', and check the ACLs of the mirror's user at the"
                  + " source.");

  private MirrorDeclarations() {}
}
