package io.barnabas.records;

import io.barnabas.api.Feature;
import io.barnabas.api.Operation;
import io.barnabas.api.ProduceChecks;
import io.barnabas.api.Route;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.records.fetch.FetchHandler;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.records.fetch.FetchQuotaHandler;
import io.barnabas.records.produce.ProduceHandler;
import io.barnabas.records.produce.ProduceQuotaHandler;
import io.barnabas.records.replication.RepairRequests;
import io.barnabas.records.stream.StreamHandler;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.World;
import java.util.List;
import java.util.function.Supplier;

/**
 * The feature that serves the APIs for producing, fetching, listing offsets and deleting records on
 * this node's partitions.
 */
public record RecordsFeature(
    World world,
    Supplier<ClusterImage> images,
    Replicas replicas,
    Quotas quotas,
    TransactionVerifier verifier,
    FetchLimits limits,
    Supplier<StreamMode> streamMode,
    ProduceChecks checks)
    implements Feature {

  @Override
  public List<Route<?>> routes() {
    var fetches = new FetchQuotaHandler(quotas, new FetchHandler(world, replicas, images, limits));
    return List.of(
        // The node's own writes have no connection that a quota could pause.
        Route.local(new ProduceHandler(world, replicas, images, verifier, checks))
            .onArrival(next -> new ProduceQuotaHandler(quotas, next)),
        Route.local(new StreamHandler(world, replicas, images, limits, streamMode, fetches)),
        Route.local(new ListOffsetsHandler(world, replicas)),
        Route.local(new OffsetForLeaderEpochHandler(replicas)),
        Route.local(new DeleteRecordsHandler(world, replicas)).audited(new RecordDeletions()),
        Route.local(new DescribeProducersHandler(replicas)));
  }

  @Override
  public List<Operation> operations() {
    return RepairRequests.operations(replicas);
  }
}
