package io.barnabas.api.audit;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;

/** Lists the changes that the requests of an API make, for the audit. Thread-safe; never waits. */
public interface Auditor {
  /** Further changes of one request are not audited. */
  int MAX_CHANGES = 100_000;

  /** Refused changes have a limit of their own, so that they cannot crowd out a completed one. */
  int MAX_REFUSED = 5_000;

  /** For a handler that also serves another port, and so tells the {@link AuditLog} itself. */
  Auditor BY_HANDLER = (_, _, _) -> Stream.empty();

  /** Whether a request is audited. One that only validates, or is routine work, is not. */
  default boolean covers(ApiMessage request, Call call) {
    return true;
  }

  /**
   * The changes that a request asked for, with the outcomes from its response.
   *
   * @param before this node's image when the request arrived
   */
  Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before);

  /** The {@link #changes} within the limits. */
  default List<Change> list(ApiMessage request, ApiMessage response, ClusterImage before) {
    AtomicInteger refused = new AtomicInteger();
    return changes(request, response, before)
        .filter(change -> !change.isRefused() || refused.incrementAndGet() <= MAX_REFUSED)
        .limit(MAX_CHANGES)
        .toList();
  }
}
