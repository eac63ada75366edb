package io.barnabas.chaos.everything;

import io.barnabas.chaos.clients.Workload;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;

/**
 * The checks of the object store after the faults.
 *
 * @param tiered those of the work's topics that are
 */
record Bucket(Surroundings around, Workload work, List<String> tiered) {
  /** Records leave the disks within seconds, so most readings come from the store. */
  static final Map<String, String> TIERED_SETTINGS =
      Map.of("remote.storage.enable", "true", "segment.ms", "8000", "local.retention.ms", "4000");

  private static final long PAUSE_MS = 1_000;

  /** Until all records are uploaded, and no object of these deleted topics is left. */
  void awaitRest(Admin admin, Set<String> deletedIds) throws IOException, InterruptedException {
    Until.holds(
        "all tiered records are only in the store",
        () -> {
          Thread.sleep(PAUSE_MS);
          var local = Offsets.of(admin, tiered, OffsetSpec.earliestLocal());
          var ends = Offsets.of(admin, tiered, OffsetSpec.latest());
          if (!local.equals(ends)) {
            throw new IOException(
                "the local logs begin at %s, and end at %s".formatted(local, ends));
          }
          return true;
        });
    Until.holds(
        "the objects of deleted topics are gone",
        () -> {
          Thread.sleep(PAUSE_MS);
          List<String> left = objectsOf(deletedIds);
          if (!left.isEmpty()) {
            throw new IOException(left.size() + " are left, such as " + left.getFirst());
          }
          return true;
        });
  }

  List<String> objectsOf(Set<String> topicIds) throws IOException {
    return around.store().keys().stream()
        .filter(key -> topicIds.stream().anyMatch(key::contains))
        .toList();
  }

  /** Restores the stopped cluster on a new node, which must show all tiered records. */
  long restore() throws IOException, InterruptedException {
    try (BrokerProcess node =
        BrokerProcess.barnabas(
            around.launcher(),
            around.directory().resolve("restored"),
            around.store().nodeSettings())) {
      new Shell(around, node.bootstrapServers())
          .run("restore", "--from-bucket", "--adopt", "--execute");
      return work.at(node.bootstrapServers()).readCopy("the restored cluster", tiered);
    }
  }
}
