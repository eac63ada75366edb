package io.barnabas.diagnostics;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.UnacceptedLoss;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.replicas.AcceptLossRequest;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Serves and audits the requests by which an operator accepts this node's losses of records. */
record AcceptLossHandler(Supplier<ClusterImage> images, LogDirectories directories)
    implements Auditor {
  private static final OperationAcl ALTER_CLUSTER =
      new OperationAcl(Optional.of(AclOperation.ALTER), "This needs ALTER on the cluster.");

  Operation operation() {
    return Operation.async(AcceptLossRequest.class, ALTER_CLUSTER, this::serve).audited(this);
  }

  private CompletableFuture<AcceptLossRequest.Response> serve(
      AcceptLossRequest request, Call call) {
    ReportAcls.requireTopic(call.access(), AclOperation.DESCRIBE, request.topic());
    Set<Integer> partitions = Set.copyOf(request.partitions());
    List<UnacceptedLoss> chosen = new ArrayList<>();
    List<CompletableFuture<Void>> writes = new ArrayList<>();
    for (LogDirectory directory : directories.all()) {
      for (UnacceptedLoss loss : UnacceptedLoss.findIn(directory.setAsideFolders(), images.get())) {
        if (loss.partition().topic().equals(request.topic())
            && partitions.contains(loss.partition().partition())
            && loss.folder().timeMs() <= request.acceptUpToMs().orElse(Long.MAX_VALUE)) {
          chosen.add(loss);
          if (request.acceptUpToMs().isPresent()) {
            writes.add(directory.acceptLoss(loss.folder().folder()));
          }
        }
      }
    }
    var response =
        new AcceptLossRequest.Response(
            chosen.stream().map(it -> it.partition().partition()).distinct().sorted().toList(),
            SetAsideReports.losses(chosen, AccessChecks.showsCluster(call.access())));
    return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> response);
  }

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    var result = (DescribeClusterResponseData) response;
    return read((DescribeClusterRequestData) request)
        .filter(asked -> asked.acceptUpToMs().isPresent())
        .stream()
        .flatMap(asked ->
            OperationFields.response(result, asked)
                .map(AcceptLossRequest.Response::partitions)
                .orElse(asked.partitions())
                .stream()
                .map(number ->
                    new Change(
                        Change.Deed.ACCEPT_LOSS,
                        Change.partition(asked.topic(), number),
                        result.errorCode())));
  }

  /**
   * Parses the AcceptLossRequest in a DescribeCluster request's tagged field. Returns empty if it
   * is missing, too large or malformed; the request pipeline has already refused such a request.
   */
  private static Optional<AcceptLossRequest> read(DescribeClusterRequestData carrier) {
    try {
      return TaggedField.OPERATION_REQUEST
          .find(carrier)
          .filter(json -> json.length <= OperationRequest.MAX_BYTES)
          .map(json -> Json.read(json, AcceptLossRequest.class));
    } catch (InvalidJsonException e) {
      return Optional.empty();
    }
  }
}
