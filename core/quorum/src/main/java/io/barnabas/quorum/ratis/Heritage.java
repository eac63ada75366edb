package io.barnabas.quorum.ratis;

import io.barnabas.quorum.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The data that a node brings along when it takes part in a quorum of several.
 *
 * @param alone its metadata from the time when it was its whole cluster; it founds the quorum with
 *     that
 * @param maker makes the state of a cluster that is founded anew from this node's files
 * @param orphans a directory with partitions whose metadata this node lacks; no new cluster begins
 *     with this node then
 */
public record Heritage(Optional<Origin> alone, Origin.Maker maker, Optional<Path> orphans) {
  /** The data of a node that has no partitions without metadata. */
  public Heritage(Optional<Origin> alone, Origin.Maker maker) {
    this(alone, maker, Optional.empty());
  }

  /** The same, and a directory with partitions whose metadata this node lacks. */
  public Heritage withOrphansIn(Path directory) {
    return new Heritage(alone, maker, Optional.of(directory));
  }

  /** Nothing: the node was never alone, and its files are the ones that it left. */
  public static Heritage none() {
    return new Heritage(
        Optional.empty(),
        stored -> {
          throw new IOException("This quorum cannot be founded anew");
        });
  }
}
