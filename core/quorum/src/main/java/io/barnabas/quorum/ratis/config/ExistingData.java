package io.barnabas.quorum.ratis.config;

import io.barnabas.quorum.InitialState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The data that a node brings along when it takes part in a quorum of several.
 *
 * @param alone its metadata from the time when it was its whole cluster; it bootstraps the quorum
 *     with that
 * @param maker makes the state of a cluster that is re-bootstrapped from this node's files
 * @param orphans a directory with partitions whose metadata this node lacks; no new cluster begins
 *     with this node then
 * @param plan the metadata that was taken over from Kafka, until the node has joined its cluster
 */
public record ExistingData(
    Optional<InitialState> alone,
    InitialState.Maker maker,
    Optional<Path> orphans,
    Optional<Plan> plan) {
  /**
   * The state with which a cluster that is taken over begins. All of its nodes have a copy.
   *
   * @param digest of the state
   */
  public record Plan(long digest, InitialState state) {
    /** As the command that made the plan has printed it. */
    public String name() {
      return HexFormat.of().toHexDigits(digest);
    }
  }

  /** The data of a node that has no partitions without metadata. */
  public ExistingData(Optional<InitialState> alone, InitialState.Maker maker) {
    this(alone, maker, Optional.empty(), Optional.empty());
  }

  /** The same, and a directory with partitions whose metadata this node lacks. */
  public ExistingData withOrphansIn(Path directory) {
    return new ExistingData(alone, maker, Optional.of(directory), plan);
  }

  /** The same for a node whose directories were taken over from Kafka. */
  public ExistingData with(Plan applied) {
    return new ExistingData(alone, maker, orphans, Optional.of(applied));
  }

  /** Nothing: the node was never alone, and its files are the ones that it left. */
  public static ExistingData none() {
    return new ExistingData(
        Optional.empty(),
        stored -> {
          throw new IOException("This quorum cannot be re-bootstrapped");
        });
  }
}
