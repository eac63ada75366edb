package io.barnabas.cluster.configs;

import io.barnabas.api.Futures;
import io.barnabas.api.MetadataWriter;
import io.barnabas.cluster.configs.AlteredConfigs.Response;
import io.barnabas.cluster.configs.alteration.AlterConfigs;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.net.Call;
import io.barnabas.settings.LiveSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;

/** Changes settings through the controller, for both APIs that do so. */
record ConfigWriter(Supplier<ClusterImage> images, MetadataWriter writer, LiveSettings settings) {
  /**
   * Makes the changes that the client may make, and responds when they are in effect on this node.
   *
   * @param replacesAll whether a setting that is not named returns to its default
   */
  void alter(
      List<AlteredConfigs> resources,
      boolean replacesAll,
      boolean validateOnly,
      Call call,
      Function<List<Response>, ApiMessage> response) {
    List<Response> forbidden = new ArrayList<>();
    List<AlteredConfigs> asked = AlteredConfigs.allowed(resources, call.access(), forbidden);
    var changes = asked.stream().map(AlteredConfigs::change).toList();
    var defaults = settings.topicDefaults(images.get());
    var ofBrokers = settings.atStart().catalog().ofBrokers();
    GroupBounds bounds = settings.atStart().part(GroupBounds.class);
    Function<List<Response>, ApiMessage> withForbidden =
        others -> response.apply(Stream.concat(others.stream(), forbidden.stream()).toList());
    Futures.respond(
        call,
        writer.submitAndReconcile(
            replacesAll
                ? new AlterConfigs(changes, validateOnly, defaults, ofBrokers, bounds)
                : new IncrementalAlterConfigs(changes, validateOnly, defaults, ofBrokers, bounds),
            validateOnly,
            ResourceResult::error,
            MetadataWriter.DEFAULT_TIMEOUT_MS),
        results -> withForbidden.apply(AlteredConfigs.responses(asked, results)),
        error -> withForbidden.apply(AlteredConfigs.responses(asked, error)));
  }
}
