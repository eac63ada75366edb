package io.barnabas.world.simulated.filesystem;

import io.barnabas.world.simulated.seeds.SeededRandom;

/** A file or a directory, to which a name on a disk leads. */
public sealed interface Node permits FileNode, DirectoryNode {
  /** The node as a crash leaves it. */
  Node survivor(CrashMode mode, SeededRandom random);
}
