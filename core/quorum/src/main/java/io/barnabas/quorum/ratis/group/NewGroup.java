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
 * Writes the files from which a new Raft group starts with existing metadata: a snapshot, and a
 * term that is at least as high as any that may have had a leader.
 */
public final class NewGroup {
  /**
   * The number of terms that a re-bootstrap skips. It exceeds the terms that the lost voters may
   * have started since this node last had contact with them.
   */
  private static final int SKIPPED_TERMS = 1_000;

  private NewGroup() {}

  /**
   * Re-bootstraps a cluster from a node's directory, with this node as the only voter.
   *
   * @param own the directory's current cluster file, which is replaced as the last step
   * @param stored the metadata with which the cluster continues
   */
  public static ClusterFile rebootstrap(RatisOptions options, ClusterFile own, StoredGroup stored)
      throws IOException {
    InitialState origin = options.existingData().maker().buildFrom(stored);
    // Nodes that were invited to vote but are not voters yet stay invited.
    List<Integer> invited =
        Stream.concat(stored.voters().stream().map(QuorumMember::nodeId), own.invited().stream())
            .filter(node -> node != options.nodeId())
            .distinct()
            .sorted()
            .toList();
    ClusterFile bootstrapped =
        own.forRebootstrap(
            new Generation(own.generation().number() + 1, options.newClusterId().get()),
            options.self(),
            invited);
    long lastTerm = Math.max(origin.epoch(), stored.logEnd().term());
    bootstrap(options.directory(), bootstrapped, origin, lastTerm + SKIPPED_TERMS);
    return bootstrapped;
  }

  /**
   * Writes the files of a new Raft group with the given state and one voter. A crash before the end
   * leaves the directory as it was, except for unused files that the next attempt removes.
   *
   * @param cluster the cluster file that describes the new group; it is written last
   * @param term the term after which the group's own terms begin
   */
  public static void bootstrap(Path directory, ClusterFile cluster, InitialState origin, long term)
      throws IOException {
    Path group = cluster.raftDirectory(directory);
    remove(cluster.place() == 0 ? group : cluster.storageDirectory(directory));
    Path states = Files.createDirectories(group.resolve("sm"));
    Path current = Files.createDirectories(group.resolve("current"));
    SnapshotFiles.write(
        states.resolve(SimpleStateMachineStorage.getSnapshotFileName(term, origin.index())),
        new SnapshotFiles.Content(origin.index(), origin.state()));
    VoteFile.write(
        current.resolve(VoteFile.NAME),
        RaftStorageMetadata.valueOf(term, PeerNames.peerId(cluster.self())));
    for (Path each :
        List.of(states, current, group, cluster.storageDirectory(directory), directory)) {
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
