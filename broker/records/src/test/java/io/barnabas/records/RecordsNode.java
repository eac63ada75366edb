package io.barnabas.records;

import io.barnabas.api.ProduceChecks;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.world.World;

/** Runs tests on a node that serves the APIs for records. */
public final class RecordsNode {
  private RecordsNode() {}

  /** As {@link DataNode#with}. */
  public static void with(World world, int sessionSlots, DataNode.Body body) throws Exception {
    with(world, new FetchLimits(1 << 20, sessionSlots, "PLAINTEXT"::equals, true), body);
  }

  /** As {@link DataNode#with}, with these limits of fetches. */
  public static void with(World world, FetchLimits limits, DataNode.Body body) throws Exception {
    DataNode.with(
        world,
        node -> {
          node.install(
              new RecordsFeature(
                  node.world,
                  node::image,
                  node.replicas,
                  new Quotas(node.world.clock(), node::image),
                  new TransactionVerifier(node.world, node.coordinator),
                  limits,
                  () -> StreamMode.ALWAYS,
                  ProduceChecks.NONE));
          body.run(node);
        });
  }
}
