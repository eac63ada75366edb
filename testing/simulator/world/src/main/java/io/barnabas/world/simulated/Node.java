package io.barnabas.world.simulated;

/** A file or a directory, to which a name on a disk leads. */
sealed interface Node permits FileNode, DirectoryNode {
  /** The node as a crash leaves it. */
  Node survivor(CrashMode mode, SeededRandom random);
}
