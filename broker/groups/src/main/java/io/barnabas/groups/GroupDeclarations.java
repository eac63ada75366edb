package io.barnabas.groups;

import io.barnabas.world.heap.HeapShare;

/** Declares the heap share for the lag trends of groups. */
public final class GroupDeclarations {
  public static final HeapShare LAG_TRENDS =
      HeapShare.named("lag_trends", "the last hour of each group's lag")
          .percentOfHeap(0.2, 1.4)
          .degradesAtLimit("Further groups have no lag trend.");

  private GroupDeclarations() {}
}
