package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;

/** Clients that work at the source, stop for the cut-over, and go on at the target. */
interface Application {
  int PARTITIONS = 3;

  /** The topics that it needs at the source. */
  List<NewTopic> topics();

  /** Starts its clients at a cluster. */
  void start(ClientAccess cluster) throws Exception;

  /** Stops its clients, once they have done some work. */
  void stop() throws Exception;

  /** Checks that the target has the work of both clusters. */
  void check(ClientAccess target, Report report) throws Exception;

  /** A topic with the cluster's default replication factor. */
  static NewTopic topic(String name) {
    return new NewTopic(name, Optional.of(PARTITIONS), Optional.empty());
  }
}
