package io.barnabas.chaos.everything;

import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Mirrors in both directions. The second cluster is a standby of the run's topics, so its source
 * has the faults. The cluster copies a topic of the second one, so there the copy has them.
 */
final class Mirrors {
  private static final String INBOUND = "inbound";
  private static final String STANDBY = "standby";
  private static final long PAUSE_MS = 500;

  private final Workload work;
  private final Workload inbound;
  private final Shell atCluster;
  private final Shell atSecond;
  private final ClientAccess second;

  Mirrors(Surroundings around, Workload work, Shell atCluster) {
    this.work = work;
    this.atCluster = atCluster;
    second = around.second().clients();
    atSecond = new Shell(around, second.bootstrapServers());
    inbound = work.beside(INBOUND);
  }

  /**
   * Creates both.
   *
   * @param further topic that the standby copies besides the run's
   */
  void create(String further) throws IOException, InterruptedException {
    second.createTopic(
        new NewTopic(INBOUND, inbound.parts().all().size(), (short) 1)
            .configs(Map.of("retention.ms", "-1")));
    atCluster.run(
        "mirror", "create", INBOUND, "--from", second.bootstrapServers(), "--topics", INBOUND);
    atSecond.run(
        "mirror",
        "create",
        STANDBY,
        "--from",
        atCluster.bootstrapServers(),
        "--topics",
        String.join("|", work.parts().topics()) + "|" + further);
  }

  /** The work on the inbound topic at its source, the second cluster. */
  Workload atSecond() {
    return inbound.at(second.bootstrapServers());
  }

  /** Whether the command succeeded. */
  boolean tell(String verb) throws IOException, InterruptedException {
    return atCluster.attempt("mirror", verb, INBOUND).exitCode() == 0;
  }

  /** Promotes the inbound topic, which must have all that its source has acknowledged. */
  void promoteInbound(Admin admin, Tally tally)
      throws IOException, InterruptedException, ExecutionException {
    atCluster.run("mirror", "resume", INBOUND);
    atCluster.run("mirror", "promote", INBOUND, "--execute");
    inbound.readFinally(
        Offsets.of(admin, List.of(INBOUND), OffsetSpec.latest()), IsolationLevel.READ_UNCOMMITTED);
    // The source had no fault, so no new epoch of a producer excuses a duplicate.
    inbound.parts().all().forEach(part -> part.history().check(_ -> 0));
    tally.add("records in the promoted copy", inbound.parts().sum(PartitionHistory::finalCount));
  }

  /** Promotes the standby, which must show what the final reading has found. */
  void promoteStandby(Admin source, Tally tally) throws IOException, InterruptedException {
    try (Admin standby = second.admin()) {
      Until.holds("the standby catches up", () -> hasCaughtUp(source, standby));
    }
    atSecond.run("mirror", "promote", STANDBY, "--execute");
    tally.add(
        "records in the standby",
        work.at(second.bootstrapServers()).readCopy("the standby", work.parts().topics()));
  }

  /**
   * Throws instead of returning false, so that the report has the offsets. The source is asked each
   * time, because it can get a marker even after the final reading.
   */
  private boolean hasCaughtUp(Admin source, Admin standby)
      throws IOException, InterruptedException, ExecutionException {
    Thread.sleep(PAUSE_MS);
    Map<TopicPartition, Long> due = Offsets.of(source, work.parts().topics(), OffsetSpec.latest());
    Map<TopicPartition, Long> copied =
        Offsets.of(standby, work.parts().topics(), OffsetSpec.latest());
    if (!copied.equals(due)) {
      throw new IOException(
          "the source ends at %s, and the standby at %s. %s"
              .formatted(due, copied, atSecond.attempt("mirror", "status", STANDBY).output()));
    }
    return true;
  }
}
