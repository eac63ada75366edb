package io.barnabas.server.api;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.ApiHandler;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.server.quotas.Quotas;
import io.barnabas.server.verification.TransactionVerifier;
import io.barnabas.world.World;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The APIs that append, read and look into partitions on this node. */
public final class DataApis {
  /**
   * The node's settings for these APIs.
   *
   * @param fetchMaxBytes the limit for the records in one answer (fetch.max.bytes)
   * @param fetchSessionSlots how many sessions are kept (max.incremental.fetch.session.cache.slots)
   * @param servesNodes whether the listener of this name accepts followers
   * @param readsByRack whether consumers are sent to a follower in their rack
   *     (replica.selector.class)
   */
  public record Limits(
      int fetchMaxBytes,
      int fetchSessionSlots,
      Predicate<String> servesNodes,
      boolean readsByRack) {}

  /**
   * The sources of these APIs for facts about other nodes.
   *
   * @param images gives the newest image, at once
   * @param verifier asks the coordinators of transactions
   */
  public record Others(Supplier<ClusterImage> images, TransactionVerifier verifier) {}

  private DataApis() {}

  /** One handler for each API. */
  public static List<ApiHandler<?>> handlers(
      World world, Replicas replicas, Quotas quotas, Others others, Limits limits) {
    return List.of(
        new MeteredProduce(
            quotas, new ProduceHandler(world, replicas, others.images(), others.verifier())),
        new MeteredFetch(quotas, new FetchHandler(world, replicas, others.images(), limits)),
        new ListOffsetsHandler(replicas),
        new OffsetForLeaderEpochHandler(replicas),
        new DeleteRecordsHandler(world, replicas),
        new DescribeProducersHandler(replicas));
  }
}
