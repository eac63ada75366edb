package io.barnabas.server;

import io.barnabas.api.quotas.Quotas;
import io.barnabas.control.Controller;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.log.LogDirectories;
import io.barnabas.net.server.ClientServer;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.queues.QueuePosition;
import io.barnabas.reports.queues.QueueStats;
import io.barnabas.reports.schemas.SchemaStats;
import io.barnabas.reports.tiering.TieringStats;
import io.barnabas.security.NodeSecurity;
import io.barnabas.server.membership.DiskHealth;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The parts of a running node that the console and the metrics read.
 *
 * @param groups the group coordinator
 * @param overduePartitions for each group, the number of partitions whose offset commit is overdue
 * @param queuePositions the positions of the share partitions that this node coordinates
 * @param clients the server that holds the clients' connections
 * @param tiering empty while tiered storage is off
 * @param schemas empty while the schema registry is off
 */
public record NodeParts(
    Controller controller,
    Replicas replicas,
    LogDirectories directories,
    Coordinator<GroupsState, GroupCommand> groups,
    Supplier<Map<String, Long>> overduePartitions,
    QueueStats queues,
    Supplier<Stream<QueuePosition>> queuePositions,
    ClientServer clients,
    Quotas quotas,
    NodeSecurity security,
    Supplier<MirrorsReport> mirrors,
    Optional<TieringStats> tiering,
    Optional<Supplier<SchemaStats>> schemas) {

  /** Whether a data directory refuses records for lack of free space. Never waits. */
  public boolean isDiskFull() {
    return !directories.fullDirectoryIds().isEmpty();
  }

  /** Whether a disk has not responded for so long that other brokers should lead. Never waits. */
  public boolean isDiskHung() {
    return directories.all().stream()
        .anyMatch(each -> DiskHealth.isHung(each.oldestDiskCallNanos()));
  }
}
