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
 * Declares a request that Kafka's protocol lacks, and how the request pipeline treats it. The
 * request travels in tagged fields of a Kafka request, which is called its carrier.
 *
 * @param request the request's class, which defines its name, version and response type
 * @param isForwarded true if the active controller serves it; false if the receiving node does
 * @param auditor lists the changes from the carrier's request and response; empty if the operation
 *     is not audited
 */
public record Operation(
    Class<?> request,
    OperationAcl acl,
    boolean isForwarded,
    Optional<Auditor> auditor,
    Carrier carrier) {
  /**
   * The Kafka request in whose tagged fields an operation travels, together with the operation's
   * handler.
   */
  public sealed interface Carrier {}

  /**
   * Carries an operation as JSON in a DescribeCluster request; all new operations use this. The
   * handler runs on one of a few shared threads, so it must not block. It refuses a request by
   * throwing an {@code ApiException}, and never responds to the call itself.
   */
  public record InDescribeCluster(BiFunction<Object, Call, CompletableFuture<?>> handler)
      implements Carrier {}

  /**
   * Carries an operation in a tagged field of AlterPartitionReassignments. The released operations
   * of mirrors and of the balancer use this.
   */
  public record InReassignments(
      TaggedField field, ApiHandler<AlterPartitionReassignmentsRequestData> handler)
      implements Carrier {}

  public static <Q extends OperationRequest<R>, R> Operation of(
      Class<Q> request, OperationAcl acl, BiFunction<Q, Call, R> handler) {
    return async(request, acl, handler.andThen(CompletableFuture::completedFuture));
  }

  /**
   * Declares an operation whose handler returns a future, because another thread produces the
   * response.
   */
  public static <Q extends OperationRequest<R>, R> Operation async(
      Class<Q> request, OperationAcl acl, BiFunction<Q, Call, CompletableFuture<R>> handler) {
    Carrier carrier =
        new InDescribeCluster((sent, call) -> handler.apply(request.cast(sent), call));
    return new Operation(request, acl, false, Optional.empty(), carrier);
  }

  /**
   * Declares an operation that travels in AlterPartitionReassignments. It requires ALTER on the
   * cluster, because the connection checks that ACL before the tagged field is read.
   */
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
