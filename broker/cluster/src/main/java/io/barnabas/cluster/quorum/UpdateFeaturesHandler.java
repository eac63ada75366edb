package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.Controller;
import io.barnabas.metadata.cluster.UpdateFeatures;
import io.barnabas.metadata.cluster.UpdateFeatures.Result;
import io.barnabas.metadata.cluster.UpdateFeatures.Update;
import io.barnabas.net.Call;
import io.barnabas.world.World;
import java.util.List;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles UpdateFeatures, which changes feature levels atomically.
 *
 * <p>Versions 0 to 2. Version 0 can only raise levels, because Kafka ignores its downgrade flag
 * too; 1 has upgrade types and validate-only requests; 2 has no result for each feature.
 */
final class UpdateFeaturesHandler extends Handler<UpdateFeaturesRequestData> {
  private static final int NO_RESULTS = 2;

  private final World world;
  private final Controller controller;
  private final int nodeId;

  UpdateFeaturesHandler(World world, Controller controller, int nodeId) {
    super(ApiKeys.UPDATE_FEATURES, 0, 2);
    this.world = world;
    this.controller = controller;
    this.nodeId = nodeId;
  }

  @Override
  public void handle(UpdateFeaturesRequestData request, Call call) {
    List<Update> updates =
        request.featureUpdates().stream()
            .map(u -> new Update(u.feature(), u.maxVersionLevel(), type(u, call.version())))
            .toList();
    List<String> features = updates.stream().map(Update::feature).toList();
    Futures.respond(
        call,
        Futures.within(
            world,
            request.timeoutMs(),
            controller.submit(new UpdateFeatures(nodeId, updates, request.validateOnly()))),
        result -> toResponse(result, features, call.version()),
        error ->
            new UpdateFeaturesResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message()));
  }

  private static UpgradeType type(FeatureUpdateKey update, short version) {
    return version == 0 ? UpgradeType.UPGRADE : UpgradeType.fromCode(update.upgradeType());
  }

  private static UpdateFeaturesResponseData toResponse(
      Result result, List<String> features, short version) {
    UpdateFeaturesResponseData response =
        new UpdateFeaturesResponseData().setErrorCode(result.error().code());
    result
        .message()
        .ifPresent(message ->
            response.setErrorMessage(
                "The update failed for all features since the following feature had an error: "
                    + message));
    if (version < NO_RESULTS && result.error() == Errors.NONE) {
      for (String feature : features) {
        response
            .results()
            .add(
                new UpdatableFeatureResult()
                    .setFeature(feature)
                    .setErrorCode(Errors.NONE.code())
                    .setErrorMessage(Errors.NONE.name()));
      }
    }
    return response;
  }
}
