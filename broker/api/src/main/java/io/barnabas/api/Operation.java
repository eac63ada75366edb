package io.barnabas.api;

import io.barnabas.api.audit.Auditor;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.tags.TaggedField;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;

/**
 * A request that Kafka's protocol lacks, and what the request pipeline does with it. It travels in
 * tagged fields of one of Kafka's requests, its carrier.
 *
 * @param request gives the name, the version and the response; only a query changes nothing
 * @param isForwarded whether the active controller serves it, or else the node that receives it
 * @param auditor gets the carrier's messages; empty if the operation is not audited
 */
public record Operation(
    Class<?> request,
    OperationAcl acl,
    boolean isForwarded,
    Optional<Auditor> auditor,
    Carrier carrier) {
  /** How an operation travels, and its handler. */
  public sealed interface Carrier {}

  /**
   * JSON in DescribeCluster, which all new operations use. The handler runs on one of a few shared
   * threads, so it must not block. It refuses with one of Kafka's {@code ApiException}s, and never
   * responds to the call itself.
   */
  public record InDescribeCluster(BiFunction<Object, Call, CompletableFuture<?>> handler)
      implements Carrier {}

  /** A field of AlterPartitionReassignments, as released for mirrors and the balancer. */
  public record InReassignments(
      TaggedField field, ApiHandler<AlterPartitionReassignmentsRequestData> handler)
      implements Carrier {}

  public static <Q extends OperationRequest<R>, R> Operation of(
      Class<Q> request, OperationAcl acl, BiFunction<Q, Call, R> handler) {
    return async(request, acl, handler.andThen(CompletableFuture::completedFuture));
  }

  /** For a response that another thread makes. */
  public static <Q extends OperationRequest<R>, R> Operation async(
      Class<Q> request, OperationAcl acl, BiFunction<Q, Call, CompletableFuture<R>> handler) {
    Carrier carrier =
        new InDescribeCluster((sent, call) -> handler.apply(request.cast(sent), call));
    return new Operation(request, acl, false, Optional.empty(), carrier);
  }

  /** The connection has checked this carrier's ACL before it reads the field. */
  public static Operation inReassignments(
      Class<?> request,
      TaggedField field,
      ApiHandler<AlterPartitionReassignmentsRequestData> handler) {
    OperationAcl acl = OperationAcl.onCluster(AclOperation.ALTER);
    return new Operation(
        request, acl, false, Optional.empty(), new InReassignments(field, handler));
  }

  public Operation forwarded() {
    return new Operation(request, acl, true, auditor, carrier);
  }

  public Operation audited(Auditor by) {
    return new Operation(request, acl, isForwarded, Optional.of(by), carrier);
  }
}
