package io.barnabas.reports.queues;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks a node for the share partitions that it leads and has loaded. Groups and topics that the
 * caller may not describe are left out.
 *
 * @param group empty for all share groups
 */
public record QueuesQuery(Optional<String> group) implements Query<QueuesReport> {
  @Override
  public Class<QueuesReport> reportType() {
    return QueuesReport.class;
  }
}
