package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.RecordCodec;
import io.barnabas.metadata.partition.UncleanElections;
import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests that are decided together, each on the image that the previous ones lead to. Their
 * metadata records become one entry of the metadata log.
 */
final class DecisionBatch {
  private static final Logger LOG = LoggerFactory.getLogger(DecisionBatch.class);

  private final int maxBytes;
  private final long nowMs;
  private final long beganNanos;
  private final World world;
  private final ImageMemory memory;
  private final List<MetadataRecord> records = new ArrayList<>();
  private final List<Runnable> responses = new ArrayList<>();
  private final List<ControllerRequest<?>> requests = new ArrayList<>();
  private ClusterImage image;
  private int bytes;
  private int uncleanElections;

  private DecisionBatch(World world, ImageMemory memory, ClusterImage image, int maxBytes) {
    this.memory = memory;
    this.image = image;
    this.maxBytes = maxBytes;
    this.world = world;
    nowMs = world.clock().wallTimeMillis();
    beganNanos = world.clock().nanoTime();
  }

  /**
   * Decides as many of the requests as fit into one metadata log entry, in order, and at least one.
   *
   * @param maxBytes the size limit of all encoded metadata records together. Only a single request
   *     that may have any size can exceed it
   */
  static DecisionBatch decide(
      World world,
      ImageMemory memory,
      ClusterImage image,
      List<ControllerRequest<?>> requests,
      int maxBytes) {
    DecisionBatch batch = new DecisionBatch(world, memory, image, maxBytes);
    for (ControllerRequest<?> request : requests) {
      if (!batch.tryAddRequest(request)) {
        break;
      }
      batch.requests.add(request);
    }
    return batch;
  }

  /**
   * Decides a request and adds its result to this batch. Returns false if its metadata records do
   * not fit, in which case a later batch must decide it again.
   */
  private boolean tryAddRequest(ControllerRequest<?> request) {
    try {
      ControllerRequest.Decided decided = request.decide(image, nowMs);
      if (!decided.records().isEmpty()) {
        int more = encodedSize(decided.records());
        if (more > maxBytes && !request.mayHaveAnySize()) {
          throw new PolicyViolationException(
              "The request changes too much at once; split it into smaller ones.");
        }
        if (bytes > 0 && more > maxBytes - bytes) {
          return false;
        }
        ClusterImage changed = image.apply(decided.records());
        if (request.kind() == ControllerRequest.Kind.CLIENT) {
          memory.chargeGrowth(image, decided.records(), changed);
        }
        if (!request.isAlterPartition()) {
          uncleanElections += UncleanElections.countIn(decided.records(), image);
        }
        image = changed;
        bytes += more;
        records.addAll(decided.records());
      }
      responses.add(decided.responding());
    } catch (ApiException e) {
      responses.add(() -> request.fail(e));
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      // A decision has no side effects, so the other requests are not affected.
      LOG.error("A defect: {} could not be decided", request, e);
      world.counters().count("metadata-errors").increment();
      responses.add(() ->
          request.fail(new UnknownServerException("The controller could not decide the request.")));
    }
    return true;
  }

  private int encodedSize(List<MetadataRecord> more) {
    return RecordCodec.encode(more, Features.release(image, more)).length;
  }

  /**
   * Returns the metadata records to propose. The list is empty if no request of the batch changes
   * anything.
   */
  List<MetadataRecord> records() {
    return records;
  }

  int requests() {
    return requests.size();
  }

  /**
   * Records the batch's metrics and completes the responses in order. Must be called only after the
   * metadata records were committed.
   */
  void respond() {
    Counters counters = world.counters();
    long nanos = world.clock().nanoTime() - beganNanos;
    if (!records.isEmpty()) {
      counters.durations("metadata-commit").add(nanos);
    }
    Durations queued = counters.durations("controller-queue-time");
    Durations processed = counters.durations("controller-processing-time");
    for (ControllerRequest<?> request : requests) {
      queued.add(beganNanos - request.queuedNanos());
      processed.add(nanos);
    }
    if (uncleanElections > 0) {
      counters.count("unclean-leader-elections").add(uncleanElections);
    }
    responses.forEach(Runnable::run);
  }
}
