package io.barnabas.transactions;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.AllocateProducerIds;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands out producer IDs that are unique in the cluster, from blocks that the controller allocates.
 * It requests the next block well before the current one runs out, and discards blocks that the
 * controller's counter has jumped over. Thread-safe and non-blocking.
 */
final class ProducerIds {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerIds.class);

  /**
   * The limit for requests that wait for a block of producer IDs. Further requests get no ID, and
   * their producers retry.
   */
  private static final int MAX_WAITING = 10_000;

  /** The next block is requested when only this many IDs remain, a tenth of a block. */
  private static final long PREFETCH_THRESHOLD = AllocateProducerIds.BLOCK_LENGTH / 10;

  private static final long NOT_REGISTERED = -1;

  private record Range(long next, long end) {
    static final Range NONE = new Range(0, 0);

    long left() {
      return end - next;
    }
  }

  private record Given(Consumer<OptionalLong> asker, OptionalLong id) {}

  private final Supplier<CompletableFuture<AllocateProducerIds.Block>> allocation;
  private final Supplier<ClusterImage> images;
  private final ReentrantLock lock = new ReentrantLock();
  private final Queue<Consumer<OptionalLong>> waiting = new ArrayDeque<>();
  private Range current = Range.NONE;
  private @Nullable Range following;
  private boolean allocating;

  /** The first producer ID after the newest allocated block. Lower IDs may have been handed out. */
  private long endId;

  /**
   * Creates the source, which has no IDs until the first request.
   *
   * @param allocation asks the controller for a block without blocking
   */
  ProducerIds(
      Supplier<CompletableFuture<AllocateProducerIds.Block>> allocation,
      Supplier<ClusterImage> images) {
    this.images = images;
    this.allocation = allocation;
  }

  /**
   * Passes a new producer ID to the callback, immediately or later on another thread. The ID is
   * empty if none can be allocated now.
   */
  void next(Consumer<OptionalLong> asker) {
    List<Given> given = new ArrayList<>(1);
    boolean allocate;
    lock.lock();
    try {
      if (waiting.size() >= MAX_WAITING) {
        given.add(new Given(asker, OptionalLong.empty()));
      } else {
        waiting.add(asker);
        assignIdsToWaiters(given);
      }
      allocate = mustAllocate();
    } finally {
      lock.unlock();
    }
    given.forEach(g -> g.asker().accept(g.id()));
    if (allocate) {
      allocate();
    }
  }

  /**
   * Returns a future of a new producer ID, which fails with COORDINATOR_LOAD_IN_PROGRESS if none
   * can be allocated now.
   */
  CompletableFuture<Long> next() {
    CompletableFuture<Long> next = new CompletableFuture<>();
    next(id -> {
      if (id.isPresent()) {
        next.complete(id.getAsLong());
      } else {
        next.completeExceptionally(
            new CoordinatorLoadInProgressException("The controller gives no producer ids now"));
      }
    });
    return next;
  }

  /** Ids from the blocks that the active controller gives this node. */
  static ProducerIds of(int nodeId, Supplier<ClusterImage> images, InternalClient client) {
    return new ProducerIds(
        () -> {
          MetadataRecord.BrokerImage self = images.get().brokers().get(nodeId);
          return client
              .sendToController(
                  new AllocateProducerIdsRequestData()
                      .setBrokerId(nodeId)
                      .setBrokerEpoch(self == null ? NOT_REGISTERED : self.epoch()))
              .thenApply(response -> block((AllocateProducerIdsResponseData) response));
        },
        images);
  }

  private static AllocateProducerIds.Block block(AllocateProducerIdsResponseData response) {
    Errors error = Errors.forCode(response.errorCode());
    Optional<String> why = error == Errors.NONE ? Optional.empty() : Optional.of(error.message());
    return new AllocateProducerIds.Block(
        error, why, response.producerIdStart(), response.producerIdLen());
  }

  /** Gives ids to the waiting requests in their order, until the ids run out. */
  private void assignIdsToWaiters(List<Given> given) {
    dropSkipped();
    while (!waiting.isEmpty()) {
      if (current.left() == 0) {
        if (following == null) {
          return;
        }
        current = following;
        following = null;
      }
      given.add(new Given(waiting.remove(), OptionalLong.of(current.next())));
      current = new Range(current.next() + 1, current.end());
    }
  }

  /**
   * Discards the blocks that the controller's counter has jumped over, because their IDs may be in
   * use in a restored or mirrored log, or by a producer from another cluster.
   */
  private void dropSkipped() {
    ClusterImage image = images.get();
    if (SkippedEpochsAndIds.isSkipped(current.next(), image)) {
      current = Range.NONE;
    }
    if (following != null && SkippedEpochsAndIds.isSkipped(following.next(), image)) {
      following = null;
    }
  }

  private boolean mustAllocate() {
    boolean must = !allocating && following == null && current.left() <= PREFETCH_THRESHOLD;
    allocating |= must;
    return must;
  }

  private void allocate() {
    var _ = allocation.get().whenComplete(this::allocated);
  }

  private void allocated(AllocateProducerIds.@Nullable Block block, @Nullable Throwable failure) {
    List<Given> given = new ArrayList<>();
    boolean isGood;
    boolean more;
    lock.lock();
    try {
      allocating = false;
      isGood = block != null && block.error() == Errors.NONE && block.firstId() >= endId;
      if (block != null && isGood) {
        endId = block.firstId() + block.length();
        following = new Range(block.firstId(), endId);
        assignIdsToWaiters(given);
        more = mustAllocate();
      } else {
        waiting.forEach(asker -> given.add(new Given(asker, OptionalLong.empty())));
        waiting.clear();
        more = false;
      }
    } finally {
      lock.unlock();
    }
    if (!isGood) {
      LOG.warn("The controller gave no new producer ids: {}", block == null ? failure : block);
    }
    given.forEach(g -> g.asker().accept(g.id()));
    if (more) {
      allocate();
    }
  }
}
