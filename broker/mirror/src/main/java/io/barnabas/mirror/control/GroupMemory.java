package io.barnabas.mirror.control;

import io.barnabas.world.heap.HeapAllowance;

/** What the loops of one mirror know of its groups during one term of the active controller. */
record GroupMemory(OwnCommits commits, OffsetHistory history) {
  /** Creates the memory of a mirror's groups from what is stored in the metadata. */
  static GroupMemory of(TargetCluster target) {
    String mirror = target.mirror().name();
    HeapAllowance heap = target.node().world().heap().of(MirrorDeclarations.MIRRORED_OFFSETS);
    return new GroupMemory(
        new OwnCommits(mirror, target.storedNotes(), heap),
        new OffsetHistory(target.image(), mirror, target.node().world().clock(), heap));
  }

  /** Releases the reserved heap. Called when no loop uses this memory any more. */
  void close() {
    commits.close();
    history.close();
  }
}
