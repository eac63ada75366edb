package io.barnabas.quorum.ratis.config;

import io.barnabas.quorum.InitialState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The data that a node already has when it joins or bootstraps a quorum of several nodes.
 *
 * @param standaloneState its metadata from when it was a standalone node; it bootstraps the quorum
 *     with that
 * @param maker builds the state of a cluster that is re-bootstrapped from this node's files
 * @param orphans a directory with partitions whose metadata this node lacks; if present, the node
 *     prevents bootstrapping a new cluster
 * @param plan the metadata that was taken over from Kafka, until the node has joined its cluster
 */
public record ExistingData(
    Optional<InitialState> standaloneState,
    InitialState.Maker maker,
    Optional<Path> orphans,
    Optional<Plan> plan) {
  /**
   * The initial metadata of a cluster that is taken over from Kafka. All of its nodes have a copy.
   *
   * @param digest a hash of the state, which identifies the plan
   */
  public record Plan(long digest, InitialState state) {
    /** Returns the plan's digest in hexadecimal, as the takeover command printed it. */
    public String name() {
      return HexFormat.of().toHexDigits(digest);
    }
  }

  /** Describes a node that has neither a takeover plan nor partitions without metadata. */
  public ExistingData(Optional<InitialState> standaloneState, InitialState.Maker maker) {
    this(standaloneState, maker, Optional.empty(), Optional.empty());
  }

  /** Returns a copy that names a directory with partitions whose metadata this node lacks. */
  public ExistingData withOrphansIn(Path directory) {
    return new ExistingData(standaloneState, maker, Optional.of(directory), plan);
  }

  /** Returns a copy with the plan by which this node's directories were taken over from Kafka. */
  public ExistingData withTakeoverPlan(Plan applied) {
    return new ExistingData(standaloneState, maker, orphans, Optional.of(applied));
  }

  /**
   * Describes a node with no prior data: it was never standalone, has no takeover plan, and cannot
   * re-bootstrap a cluster.
   */
  public static ExistingData none() {
    return new ExistingData(
        Optional.empty(),
        stored -> {
          throw new IOException("This quorum cannot be re-bootstrapped");
        });
  }
}
