package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.Generation;
import io.barnabas.quorum.ratis.storage.SnapshotFiles;
import io.barnabas.quorum.ratis.storage.VoteFile;
import io.barnabas.quorum.ratis.transport.PeerNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;

/**
 * Writes the files with which a Ratis group begins from a state: a snapshot, and a term after all
 * that may have had a leader.
 */
public final class NewGroup {
  /** More than the terms that lost voters may have begun since this node heard of them. */
  private static final int SKIPPED_TERMS = 1_000;

  private NewGroup() {}

  /**
   * Re-bootstraps a cluster from a node's directory, with this node as the only voter.
   *
   * @param own what the directory says; replaced at the end
   * @param stored what the cluster goes on with
   */
  public static ClusterFile rebootstrap(RatisOptions options, ClusterFile own, StoredGroup stored)
      throws IOException {
    InitialState origin = options.heritage().maker().of(stored);
    // A node that was to have a vote and has none yet is not forgotten.
    List<Integer> invited =
        Stream.concat(stored.voters().stream().map(QuorumMember::nodeId), own.invited().stream())
            .filter(node -> node != options.nodeId())
            .distinct()
            .sorted()
            .toList();
    ClusterFile bootstrapped =
        own.bootstrapping(
            new Generation(own.generation().number() + 1, options.newClusterId().get()),
            options.self(),
            invited);
    long lastTerm = Math.max(origin.epoch(), stored.end().term());
    bootstrap(options.directory(), bootstrapped, origin, lastTerm + SKIPPED_TERMS);
    return bootstrapped;
  }

  /**
   * Bootstraps a group with a state and one voter. A crash before the end leaves the directory as
   * it was, but for unused files, which the next try removes.
   *
   * @param cluster says so; written last
   * @param term after which the group's own terms begin
   */
  public static void bootstrap(Path directory, ClusterFile cluster, InitialState origin, long term)
      throws IOException {
    Path group = cluster.raftDirectory(directory);
    remove(cluster.place() == 0 ? group : cluster.storage(directory));
    Path states = Files.createDirectories(group.resolve("sm"));
    Path current = Files.createDirectories(group.resolve("current"));
    SnapshotFiles.write(
        states.resolve(SimpleStateMachineStorage.getSnapshotFileName(term, origin.index())),
        new SnapshotFiles.Content(origin.index(), origin.state()));
    VoteFile.write(
        current.resolve(VoteFile.NAME),
        RaftStorageMetadata.valueOf(term, PeerNames.peerId(cluster.self())));
    for (Path each : List.of(states, current, group, cluster.storage(directory), directory)) {
      SnapshotFiles.fsyncDirectory(each);
    }
    cluster.write(directory);
  }

  private static void remove(Path unfinished) throws IOException {
    if (!Files.exists(unfinished)) {
      return;
    }
    List<Path> paths;
    try (Stream<Path> walk = Files.walk(unfinished)) {
      paths = walk.toList();
    }
    for (Path path : paths.reversed()) {
      Files.delete(path);
    }
  }
}
