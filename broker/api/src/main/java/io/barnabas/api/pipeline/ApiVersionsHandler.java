package io.barnabas.api.pipeline;

import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.ClientSoftware;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKeyCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKeyCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ApiVersions: reports the APIs and versions that a listener serves, and the cluster's
 * feature levels.
 *
 * <p>Versions 0 to 5. Version 1 has a throttle time; 2 changed nothing; 3 has the client's name and
 * version, tagged fields and features; 4 allows features to begin at level 0; 5 names the cluster
 * and node that the client expects, and the node refuses a mismatch.
 */
public final class ApiVersionsHandler extends Handler<ApiVersionsRequestData> {
  private static final int FIRST_WITH_LEVEL_ZERO = 4;

  private final ApiVersionCollection table = new ApiVersionCollection();
  private final Supplier<Optional<ClusterImage>> image;
  private final int nodeId;

  public record Served(ApiKeys api, int oldest, int newest) {
    ApiVersion entry() {
      // Old librdkafka compresses only if it finds Produce version 0. So that version is advertised
      // but not served, as in Kafka.
      return new ApiVersion()
          .setApiKey(api.id)
          .setMinVersion(api == ApiKeys.PRODUCE ? 0 : (short) oldest)
          .setMaxVersion((short) newest);
    }
  }

  /**
   * Creates a handler that advertises ApiVersions and the given APIs.
   *
   * @param image supplies the metadata image, or empty while a starting node has none
   */
  public ApiVersionsHandler(
      List<Served> others, Supplier<Optional<ClusterImage>> image, int nodeId) {
    super(ApiKeys.API_VERSIONS, 0, 5);
    this.image = image;
    this.nodeId = nodeId;
    table.add(new Served(api(), oldestVersion(), newestVersion()).entry());
    others.stream()
        .sorted((a, b) -> Short.compare(a.api().id, b.api().id))
        .forEach(each -> table.add(each.entry()));
  }

  static ApiVersionsHandler of(
      Collection<? extends ApiHandler<?>> others, Supplier<ClusterImage> image, int nodeId) {
    return new ApiVersionsHandler(
        others.stream()
            .map(each -> new Served(each.api(), each.oldestVersion(), each.newestVersion()))
            .toList(),
        () -> Optional.of(image.get()),
        nodeId);
  }

  @Override
  public void handle(ApiVersionsRequestData request, Call call) {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    if (call.version() >= 3 && ClientSoftware.of(request).isEmpty()) {
      call.respond(response.setErrorCode(Errors.INVALID_REQUEST.code()));
    } else if (call.version() >= 5 && isForAnotherClusterOrNode(request)) {
      call.respond(response.setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code()));
    } else {
      call.respond(addApisAndFeatures(response, call.version()));
    }
  }

  private boolean isForAnotherClusterOrNode(ApiVersionsRequestData request) {
    String asked = request.clusterId();
    return (asked != null && image.get().filter(now -> !asked.equals(now.clusterId())).isPresent())
        || (request.nodeId() >= 0 && request.nodeId() != nodeId);
  }

  private ApiVersionsResponseData addApisAndFeatures(
      ApiVersionsResponseData response, short version) {
    SupportedFeatureKeyCollection supported = new SupportedFeatureKeyCollection();
    for (FeatureRange range : Features.supported()) {
      // Older clients do not accept level 0.
      if (range.minLevel() > 0 || version >= FIRST_WITH_LEVEL_ZERO) {
        supported.add(
            new SupportedFeatureKey()
                .setName(range.name())
                .setMinVersion(range.minLevel())
                .setMaxVersion(range.maxLevel()));
      }
    }
    response.setApiKeys(table.duplicate()).setSupportedFeatures(supported);
    image.get().ifPresent(now -> addLevels(response, now));
    return response;
  }

  /** Adds the finalized levels. A response without them means that the levels are unknown. */
  private static void addLevels(ApiVersionsResponseData response, ClusterImage now) {
    FinalizedFeatureKeyCollection levels = new FinalizedFeatureKeyCollection();
    new TreeMap<>(now.features())
        .forEach((feature, level) ->
            levels.add(
                new FinalizedFeatureKey()
                    .setName(feature)
                    .setMinVersionLevel(level)
                    .setMaxVersionLevel(level)));
    response.setFinalizedFeatures(levels).setFinalizedFeaturesEpoch(now.version());
  }
}
