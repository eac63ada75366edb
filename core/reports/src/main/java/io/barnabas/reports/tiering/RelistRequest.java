package io.barnabas.reports.tiering;

import io.barnabas.reports.OperationRequest;
import java.util.List;
import java.util.Optional;

/**
 * Makes a broker search the bucket for segments whose entries {@code __remote_segments} has lost,
 * and list them again, for the partitions that it leads. It needs Alter on the cluster. The work
 * continues after the response, so the caller repeats the request until all partitions are
 * finished.
 *
 * @param id identifies the search, and is the same in all repetitions
 * @param topic empty for all tiered topics
 */
public record RelistRequest(long id, Optional<String> topic)
    implements OperationRequest<RelistRequest.Response> {
  /**
   * A broker's progress in searching the bucket for lost remote segments.
   *
   * @param partitions the number of tiered partitions that the request selects in the whole cluster
   * @param begun for how many of them this repetition has begun the search
   * @param finished how many of them this broker has finished
   * @param outcomes the results of the partitions that have got entries back or still lack some, as
   *     many as fit
   * @param failure why an unfinished partition's attempts fail, if they do
   */
  public record Response(
      int partitions, int begun, int finished, List<Outcome> outcomes, Optional<String> failure) {}

  /**
   * The result of the search for one partition's lost remote segments.
   *
   * @param segments how many segments were listed again
   * @param startOffset the first offset that can be read now
   * @param hasGap whether older segments stay unreadable, because objects after them are missing
   */
  public record Outcome(
      String topic, int partition, int segments, long startOffset, boolean hasGap) {}
}
