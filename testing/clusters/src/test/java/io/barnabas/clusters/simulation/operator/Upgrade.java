package io.barnabas.clusters.simulation.operator;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;

/**
 * The cluster begins at the previous level of {@code barnabas.version}, as it is after a rolling
 * upgrade. In some seeds the operator finalizes the upgrade among the faults.
 */
public final class Upgrade implements SimulatedFeature {
  public static final String NAME = "previous level";

  private static final short PREVIOUS_LEVEL = (short) (Features.newestRelease() - 1);

  private final Simulation run;
  private final Nodes nodes;

  public Upgrade(Simulation run) {
    this.run = run;
    nodes = run.nodes();
  }

  /** No request can lower the level, so this writes the record itself. */
  @Override
  public void prepareCluster() {
    MetadataRecord level = new MetadataRecord.FeatureLevelSet(Features.RELEASE, PREVIOUS_LEVEL);
    nodes
        .parts(nodes.quorum().leader().orElseThrow())
        .controller()
        .submit((_, _) -> new Decision<>(List.of(level), true))
        .join();
  }

  @Override
  public List<Action> actions() {
    return List.of(Action.ofOperator("finalize the upgrade", 50, Upgrade::finalizeLevel));
  }

  private static boolean finalizeLevel(Operator operator) {
    var request = new UpdateFeaturesRequestData();
    request
        .featureUpdates()
        .add(
            new FeatureUpdateKey()
                .setFeature(Features.RELEASE)
                .setMaxVersionLevel(Features.newestRelease())
                .setUpgradeType(UpgradeType.UPGRADE.code()));
    return operator
        .ask(request, UpdateFeaturesResponseData.class)
        .filter(response -> response.errorCode() == 0)
        .isPresent();
  }

  @Override
  public Set<String> topicsAtWork() {
    return Set.copyOf(run.topics());
  }

  @Override
  public void check() {
    boolean isFinalized = Features.release(nodes.newest()) > PREVIOUS_LEVEL;
    run.count("seeds that finalized an upgrade", isFinalized ? 1 : 0);
    run.count("seeds that stayed at the previous level", isFinalized ? 0 : 1);
  }
}
