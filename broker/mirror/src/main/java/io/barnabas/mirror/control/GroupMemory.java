package io.barnabas.mirror.control;

import io.barnabas.world.heap.HeapAllowance;

/** What the loops of one mirror know of its groups during one term of the active controller. */
record GroupMemory(OwnCommits commits, OffsetHistory history) {
  /** Begins with what the metadata has. */
  static GroupMemory of(TargetCluster target) {
    String mirror = target.mirror().name();
    HeapAllowance heap = target.node().world().heap().of(MirrorDeclarations.MIRRORED_OFFSETS);
    return new GroupMemory(
        new OwnCommits(mirror, target.storedNotes(), heap),
        new OffsetHistory(target.image(), mirror, target.node().world().clock(), heap));
  }

  /** Gives its heap back, when no loop uses it any more. */
  void close() {
    commits.close();
    history.close();
  }
}
