package io.barnabas.transactions;

import io.barnabas.api.ProduceChecks;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.records.RecordsFeature;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.records.stream.StreamMode;

/** Lets a node for handler tests serve the APIs for producing and fetching. */
final class RecordHandlers {
  private RecordHandlers() {}

  static void install(DataNode node) {
    var quotas = new Quotas(node.world.clock(), node::image);
    var verifier = new TransactionVerifier(node.world, node.coordinator);
    var limits = new FetchLimits(1 << 20, 10, "PLAINTEXT"::equals, true);
    var checks = ProduceChecks.NONE;
    node.install(
        new RecordsFeature(
            node.world,
            node::image,
            node.replicas,
            quotas,
            verifier,
            limits,
            () -> StreamMode.NEVER,
            checks));
  }
}
