package io.barnabas.reports.tiering;

import io.barnabas.reports.OperationRequest;
import java.util.List;
import java.util.Optional;

/**
 * Makes a broker search the bucket for segments whose entries {@code __remote_segments} has lost,
 * and list them again, for the partitions that it leads. It needs Alter on the cluster. The work
 * goes on after the response, so the caller repeats the request until all partitions are finished.
 *
 * @param id the same for all repetitions
 * @param topic empty for all tiered topics
 */
public record RelistRequest(long id, Optional<String> topic)
    implements OperationRequest<RelistRequest.Response> {
  /**
   * A broker's progress.
   *
   * @param partitions how many tiered partitions the request names in the whole cluster
   * @param begun for how many of them this repetition has begun the search
   * @param finished how many of them this broker has finished
   * @param outcomes of those that have got entries back or still lack some, as many as fit
   * @param failure why one of the others is not finished, if its attempts fail
   */
  public record Response(
      int partitions, int begun, int finished, List<Outcome> outcomes, Optional<String> failure) {}

  /**
   * A finished partition.
   *
   * @param segments how many were listed again
   * @param startOffset from which on the partition can be read now
   * @param hasGap whether older segments stay unreadable, because objects behind them are missing
   */
  public record Outcome(
      String topic, int partition, int segments, long startOffset, boolean hasGap) {}
}
