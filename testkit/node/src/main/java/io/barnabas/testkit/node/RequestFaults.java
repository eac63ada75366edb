package io.barnabas.testkit.node;

import io.barnabas.admin.units.Amounts;
import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.ErrorResponses;
import io.barnabas.net.server.ResponseRecords;
import io.barnabas.records.produce.RefusedBatches;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The injected faults that fail the next requests of the test's clients or drop their responses,
 * oldest first. Thread-safe.
 */
final class RequestFaults {
  private static final Logger LOG = LoggerFactory.getLogger(RequestFaults.class);

  /**
   * An injected fault for the next requests of one API. If the error is empty, the request is
   * processed and its response is dropped.
   */
  private record Fault(ApiKeys api, Optional<Errors> error, AtomicInteger left) {}

  private final Set<ApiKeys> served = ConcurrentHashMap.newKeySet();
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final RefusedBatches refused = new RefusedBatches();

  void fail(String api, int count, String error) {
    for (Errors each : Errors.values()) {
      if (each != Errors.NONE && each.name().equals(error)) {
        add(api, count, Optional.of(each));
        return;
      }
    }
    throw new IllegalArgumentException(
        "%s is not the name of a Kafka error, such as NOT_ENOUGH_REPLICAS.".formatted(error));
  }

  void drop(String api, int count) {
    add(api, count, Optional.empty());
  }

  private void add(String api, int count, Optional<Errors> error) {
    if (count < 1) {
      throw new IllegalArgumentException("The number of requests must be at least 1.");
    }
    for (ApiKeys each : served) {
      if (each.name.equals(api) || each.name().equals(api)) {
        faults.removeIf(fault -> fault.left().get() == 0);
        faults.add(new Fault(each, error, new AtomicInteger(count)));
        return;
      }
    }
    throw new IllegalArgumentException(
        "%s is not an API that can fail, such as Produce or OffsetCommit.".formatted(api));
  }

  void checkHit(int nodeId) {
    for (Fault fault : faults) {
      int left = fault.left().get();
      if (left > 0) {
        throw new NotYetException(
            "A fault still waits for %s at node %s. Is another node the leader or coordinator?"
                .formatted(Amounts.count(left, fault.api().name + " request"), nodeId));
      }
    }
  }

  void clear() {
    faults.clear();
  }

  ApiHandler<ApiMessage> wrap(ApiHandler<ApiMessage> next) {
    if (next.api() == ApiKeys.SASL_HANDSHAKE || next.api() == ApiKeys.SASL_AUTHENTICATE) {
      // The connection authenticates its client without these handlers.
      return next;
    }
    served.add(next.api());
    return new Handler<>(next) {
      @Override
      public void handle(ApiMessage request, Call call) {
        Optional<Errors> earlier = outOfOrderError(request);
        Optional<Fault> fault = earlier.isPresent() ? Optional.empty() : consumeFault(api());
        Optional<Errors> error = fault.flatMap(Fault::error).or(() -> earlier);
        if (error.isPresent()) {
          forEachBatch(
              request,
              (topic, batch) -> refused.recordRefusal(topic, batch, error.get().exception()));
          refuse(api(), request, call, error.get());
        } else if (fault.isEmpty()) {
          next.handle(request, call);
        } else {
          LOG.info("The test drops the response to {} of {}", api().name, call.clientId());
          next.handle(request, new InterceptedCall(call, response -> discard(response, call)));
        }
      }
    };
  }

  /**
   * Returns the error for a produce request whose batch would overtake an earlier batch that an
   * injected fault rejected. A real node enforces this order for idempotent producers too.
   */
  private Optional<Errors> outOfOrderError(ApiMessage request) {
    try {
      forEachBatch(request, (topic, batch) -> refused.check(topic, batch, _ -> false));
      return Optional.empty();
    } catch (ApiException e) {
      return Optional.of(Errors.forException(e));
    }
  }

  private static void forEachBatch(
      ApiMessage request, BiConsumer<TopicProduceData, PartitionProduceData> action) {
    if (request instanceof ProduceRequestData produce) {
      for (TopicProduceData topic : produce.topicData()) {
        topic.partitionData().forEach(batch -> action.accept(topic, batch));
      }
    }
  }

  private Optional<Fault> consumeFault(ApiKeys api) {
    for (Fault fault : faults) {
      if (fault.api() == api && fault.left().getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
        return Optional.of(fault);
      }
    }
    return Optional.empty();
  }

  private static void discard(ApiMessage response, Call call) {
    ResponseRecords.close(response);
    call.close("the test has dropped a response");
  }

  private static void refuse(ApiKeys api, ApiMessage request, Call call, Errors error) {
    LOG.info("The test fails {} of {} with {}", api.name, call.clientId(), error);
    RequestHeader header = new RequestHeader(api, call.version(), call.clientId(), 0);
    ByteBuffer bytes =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, call.version());
    ErrorResponses.of(bytes, error)
        .ifPresentOrElse(call::respond, () -> call.close("the test has failed a request"));
  }
}
