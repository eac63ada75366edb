package io.barnabas.admin.queues;

import io.barnabas.admin.Outcomes;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.queues.QueuePartition;
import io.barnabas.reports.queues.QueuesQuery;
import io.barnabas.reports.queues.QueuesReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A share group's progress: as the leaders report it for partitions that members are fetching, and
 * as stored by the share coordinators for the others.
 *
 * @param loaded the share partitions that leaders have reported
 * @param missing the brokers that gave no report
 * @param isComplete false if a report was truncated, or the stored offsets did not arrive
 */
public record QueueProgress(
    ShareOffsets offsets,
    Map<TopicPartition, QueuePartition> loaded,
    List<MissingNode> missing,
    boolean isComplete) {

  public static QueueProgress read(Admin admin, Reports reports, String group) {
    Outcomes<ShareOffsets> stored = ShareOffsets.readAsync(admin, List.of(group));
    Responses<QueuesReport> responses = reports.askAll(new QueuesQuery(Optional.of(group), false));
    // While a leader moves, two nodes may report a partition.
    Map<TopicPartition, QueuePartition> loaded =
        responses.byNode().values().stream()
            .flatMap(report -> report.partitions().stream())
            .collect(
                Collectors.toMap(
                    each -> new TopicPartition(each.topic(), each.partition()),
                    each -> each,
                    BinaryOperator.maxBy(Comparator.comparingLong(QueuePartition::startOffset))));
    try {
      return new QueueProgress(
          join(stored.await(group), loaded),
          loaded,
          responses.missing(),
          responses.byNode().values().stream().noneMatch(QueuesReport::truncated));
    } catch (TimeoutException e) {
      return new QueueProgress(join(ShareOffsets.NONE, loaded), loaded, responses.missing(), false);
    }
  }

  private static ShareOffsets join(
      ShareOffsets stored, Map<TopicPartition, QueuePartition> loaded) {
    Set<TopicPartition> partitions = new HashSet<>(stored.partitions());
    Map<TopicPartition, Long> starts = new HashMap<>(stored.starts());
    Map<TopicPartition, Long> lags = new HashMap<>(stored.lags());
    loaded.forEach((id, each) -> {
      // A leader learns of an offset reset only when a member fetches.
      if (each.members() > 0 && each.startOffset() >= 0) {
        starts.put(id, each.startOffset());
        lags.put(id, each.waiting() + each.inFlight() + each.pendingDeadLetters());
      }
      if (each.members() > 0 || each.problem().isPresent()) {
        partitions.add(id);
      }
    });
    return new ShareOffsets(partitions, starts, lags);
  }
}
