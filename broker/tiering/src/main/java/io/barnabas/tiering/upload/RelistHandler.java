package io.barnabas.tiering.upload;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.net.Call;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.RelistRequest;
import io.barnabas.tiering.state.TieringNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Serves and audits an operator's {@link RelistRequest}s. The uploaders do the work. */
public record RelistHandler(TieringNode node, LedPartitions led) implements Auditor {
  public Operation operation() {
    return Operation.of(
            RelistRequest.class, OperationAcl.onCluster(AclOperation.ALTER), this::serve)
        .audited(this);
  }

  private RelistRequest.Response serve(RelistRequest request, Call call) {
    ClusterImage image = node.image();
    if (Features.release(image) < ReleaseLevels.RELISTING) {
      throw new InvalidRequestException(
          "This needs level %s of %s. Finalize the upgrade first."
              .formatted(ReleaseLevels.RELISTING, Features.RELEASE));
    }
    Predicate<String> isNamed =
        topic ->
            request.topic().map(topic::equals).orElse(true)
                && AccessChecks.showsTopic(call.access(), topic);
    int partitions =
        image.topics().values().stream()
            .filter(topic -> RemoteSegmentsTopic.generation(image, topic.id()).isPresent())
            .filter(topic -> isNamed.test(topic.name()))
            .mapToInt(topic -> topic.partitions().size())
            .sum();
    int begun = 0;
    List<RelistRequest.Outcome> outcomes = new ArrayList<>();
    Optional<String> failure = Optional.empty();
    for (LedPartition partition : led.current()) {
      if (isNamed.test(partition.replica().id().topic())) {
        begun += partition.relistJobs().begin(request.id()) ? 1 : 0;
        Optional<RelistRequest.Outcome> outcome = partition.relistJobs().outcome(request.id());
        outcome.ifPresent(outcomes::add);
        failure = outcome.isEmpty() ? failure.or(partition::failure) : failure;
      }
    }
    List<RelistRequest.Outcome> notable =
        outcomes.stream()
            .filter(each -> each.segments() > 0 || each.hasGap())
            .sorted(Comparator.comparing(each -> !each.hasGap()))
            .toList();
    return new RelistRequest.Response(
        partitions,
        begun,
        outcomes.size(),
        Json.prefixThatFits(notable, Query.MAX_REPORT_BYTES / 2),
        failure);
  }

  /**
   * Returns the audit entry for a relist request. A repeated request that starts no new work is not
   * audited.
   */
  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    var carrier = (DescribeClusterResponseData) response;
    boolean isRepetition =
        OperationFields.response(carrier, new RelistRequest(0, Optional.empty()))
            .filter(progress -> progress.begun() == 0)
            .isPresent();
    return isRepetition
        ? Stream.empty()
        : Stream.of(new Change(Change.Deed.RELIST, "lost remote segments", carrier.errorCode()));
  }
}
