package io.barnabas.reports.replicas;

import io.barnabas.reports.OperationRequest;
import java.util.List;
import java.util.OptionalLong;

/**
 * Accepts the losses of acknowledged records in some partitions, so that one node stops reporting
 * them. Their set-aside folders stay. It needs Alter on the cluster and Describe on the topic, and
 * may be repeated.
 *
 * @param acceptUpToMs the time of the newest loss that the operator has seen. A later loss is not
 *     accepted. Empty for a preview, which changes nothing
 */
public record AcceptLossRequest(String topic, List<Integer> partitions, OptionalLong acceptUpToMs)
    implements OperationRequest<AcceptLossRequest.Response> {
  /**
   * The losses that were accepted, or that a preview has found.
   *
   * @param partitions all partitions with such a loss, even if the loss itself is not listed
   */
  public record Response(List<Integer> partitions, Losses losses) {}
}
