package io.barnabas.queues.fetch;

import io.barnabas.net.Call;
import io.barnabas.queues.partition.SharePartition;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.window.Acknowledgement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * The acknowledgements of one request. Each partition's are applied together, and succeed once they
 * are durable.
 */
final class Acknowledgements {
  /**
   * How long a request waits for its acknowledgements to be stored. It is longer than a share
   * coordinator's failover, and shorter than a client's request timeout.
   */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * A range of acknowledged offsets, as ShareFetch and ShareAcknowledge send it.
   *
   * @param types either one acknowledgement type for all offsets, or one for each offset
   */
  record Batch(long firstOffset, long lastOffset, List<Byte> types) {}

  private record Applied(SharePartition partition, long ticket) {}

  private final ShareFetchContext parts;
  private final String member;
  private final Call call;
  private final boolean mayRenew;
  private final List<Applied> applied = new ArrayList<>();
  private final Map<SharePartitionKey, ApiError> outcomes = new LinkedHashMap<>();

  Acknowledgements(ShareFetchContext parts, String member, Call call, boolean mayRenew) {
    this.parts = parts;
    this.member = member;
    this.call = call;
    this.mayRenew = mayRenew;
  }

  /** Applies the acknowledgements of one partition. Never waits. */
  void apply(SharePartitionKey key, List<Batch> batches) {
    try {
      String _ = parts.readableTopic(key, call);
      if (!batches.isEmpty()) {
        List<Acknowledgement> parsed = parse(batches);
        SharePartition partition =
            parts.partitions().find(key).orElseThrow(SharePartition::noLocks);
        applied.add(new Applied(partition, partition.acknowledge(member, parsed)));
      }
      outcomes.putIfAbsent(key, ApiError.NONE);
    } catch (ApiException e) {
      outcomes.put(key, ApiError.fromThrowable(e));
    }
  }

  /** Waits for the state writes, and returns each partition's outcome. */
  Map<SharePartitionKey, ApiError> await() {
    long deadlineNanos = parts.context().world().clock().nanoTime() + TIMEOUT_NANOS;
    for (Applied each : applied) {
      SharePartitionKey key = each.partition().key();
      each.partition()
          .awaitDurable(each.ticket(), deadlineNanos)
          .ifPresent(failure -> outcomes.put(key, errorOf(key, failure)));
    }
    return outcomes;
  }

  private ApiError errorOf(SharePartitionKey key, ApiException failure) {
    boolean isDeleted = parts.context().images().get().topicById(key.topicId()).isEmpty();
    return isDeleted ? new ApiError(Errors.UNKNOWN_TOPIC_ID) : ApiError.fromThrowable(failure);
  }

  private List<Acknowledgement> parse(List<Batch> batches) {
    List<Acknowledgement> parsed = new ArrayList<>();
    long previousOffset = -1;
    for (Batch batch : batches) {
      List<Byte> types = batch.types();
      if (batch.firstOffset() <= previousOffset || batch.lastOffset() < batch.firstOffset()) {
        throw new InvalidRequestException("Acknowledged ranges must ascend, and must not overlap.");
      }
      if (types.size() != 1 && types.size() - 1L != batch.lastOffset() - batch.firstOffset()) {
        throw new InvalidRequestException(
            "A range needs one acknowledgement type, or one for each offset.");
      }
      long first = batch.firstOffset();
      for (int i = 1; i < types.size(); i++) {
        if (!types.get(i).equals(types.get(i - 1))) {
          parsed.add(
              new Acknowledgement(first, batch.firstOffset() + i - 1, type(types.get(i - 1))));
          first = batch.firstOffset() + i;
        }
      }
      parsed.add(new Acknowledgement(first, batch.lastOffset(), type(types.getLast())));
      previousOffset = batch.lastOffset();
    }
    return parsed;
  }

  private Acknowledgement.Type type(byte code) {
    Acknowledgement.Type type = Acknowledgement.Type.of(code);
    if (type == Acknowledgement.Type.RENEW && !mayRenew) {
      throw new InvalidRequestException("A request that renews locks must set IsRenewAck.");
    }
    return type;
  }
}
