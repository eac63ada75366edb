package io.barnabas.api.audit;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;

/** Lists the changes that the requests of an API make, for the audit. Thread-safe; never waits. */
public interface Auditor {
  /** The most changes of one request that are audited. */
  int MAX_CHANGES = 100_000;

  /**
   * The most refused changes of one request that are audited. The separate limit keeps them from
   * displacing successful changes.
   */
  int MAX_REFUSED = 5_000;

  /**
   * An auditor that lists nothing, for a handler that writes to the {@link AuditLog} itself because
   * it also serves another port.
   */
  Auditor BY_HANDLER = (_, _, _) -> Stream.empty();

  /** Returns whether this request is audited. Validate-only requests and routine work are not. */
  default boolean covers(ApiMessage request, Call call) {
    return true;
  }

  /**
   * Returns the changes that a request asked for, with their outcomes from the response.
   *
   * @param before this node's metadata image when the request arrived
   */
  Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before);

  /**
   * Returns a request's changes, truncated to {@link #MAX_CHANGES} in all and {@link #MAX_REFUSED}
   * refused ones.
   */
  default List<Change> changesWithinLimits(
      ApiMessage request, ApiMessage response, ClusterImage before) {
    AtomicInteger refused = new AtomicInteger();
    return changes(request, response, before)
        .filter(change -> !change.isRefused() || refused.incrementAndGet() <= MAX_REFUSED)
        .limit(MAX_CHANGES)
        .toList();
  }
}
