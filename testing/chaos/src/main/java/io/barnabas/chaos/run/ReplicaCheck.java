package io.barnabas.chaos.run;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.ReplicaFiles;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Looks at the replicas' files after the nodes have ended. */
record ReplicaCheck(ClusterProcess cluster, Findings findings, int replicas) {

  /** Compares the replicas below an offset, and returns the batches of one. */
  List<ReplicaFiles.Batch> compare(TopicPartition id, long end) throws IOException {
    Map<Integer, List<ReplicaFiles.Batch>> batches = new TreeMap<>();
    for (Map.Entry<Integer, Path> folder : folders(id).entrySet()) {
      batches.put(folder.getKey(), ReplicaFiles.read(folder.getValue(), end));
    }
    if (!batches.isEmpty()) {
      ReplicaFiles.compare(id.toString(), batches, findings);
    }
    return batches.values().stream().findFirst().orElse(List.of());
  }

  /** The folder of a move that has not ended is an anomaly. */
  void requireNoMoveBetweenDisks() throws IOException {
    for (int node : cluster.ids()) {
      try (Stream<Path> paths = Files.walk(cluster.node(node).dataDirectory(), 2)) {
        paths
            .filter(path -> path.toString().endsWith("-future"))
            .forEach(path -> findings.add(AnomalyKind.NOT_WELL, path + " is left over"));
      }
    }
  }

  /** By node, in any of its log directories. Too few or too many are an anomaly. */
  Map<Integer, Path> folders(TopicPartition id) throws IOException {
    Map<Integer, Path> folders = new TreeMap<>();
    for (int node : cluster.ids()) {
      try (Stream<Path> paths = Files.walk(cluster.node(node).dataDirectory(), 2)) {
        for (Path folder : paths.filter(path -> path.endsWith(id.toString())).toList()) {
          if (folders.put(node, folder) != null) {
            findings.add(AnomalyKind.REPLICAS_DIFFER, id + " is twice at node " + node);
          }
        }
      }
    }
    if (folders.size() != replicas) {
      findings.add(AnomalyKind.REPLICAS_DIFFER, id + " is at nodes " + folders.keySet());
    }
    return folders;
  }
}
