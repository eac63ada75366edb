package io.barnabas.cluster.configs;

import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ListConfigResources: lists all topics and brokers, and the groups and client metrics
 * subscriptions that have settings of their own.
 *
 * <p>Versions 0 and 1. Version 0 lists only subscriptions; 1 names the resource types to list,
 * where an empty list means all types.
 */
final class ListConfigResourcesHandler extends Handler<ListConfigResourcesRequestData> {
  private static final List<ConfigResource.Type> ALL =
      List.of(
          ConfigResource.Type.GROUP,
          ConfigResource.Type.CLIENT_METRICS,
          ConfigResource.Type.BROKER_LOGGER,
          ConfigResource.Type.BROKER,
          ConfigResource.Type.TOPIC);

  private final Supplier<ClusterImage> images;

  ListConfigResourcesHandler(Supplier<ClusterImage> images) {
    super(ApiKeys.LIST_CONFIG_RESOURCES, 0, 1);
    this.images = images;
  }

  @Override
  public void handle(ListConfigResourcesRequestData request, Call call) {
    ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
    Set<ConfigResource.Type> wanted =
        request.resourceTypes().stream()
            .map(ConfigResource.Type::forId)
            .collect(Collectors.toSet());
    if (!ALL.containsAll(wanted)) {
      call.respond(response.setErrorCode(Errors.UNSUPPORTED_VERSION.code()));
      return;
    }
    ClusterImage image = images.get();
    Collection<ConfigResource.Type> types =
        call.version() == 0
            ? List.of(ConfigResource.Type.CLIENT_METRICS)
            : wanted.isEmpty() ? ALL : wanted;
    for (ConfigResource.Type type : ALL) {
      if (types.contains(type)) {
        names(type, image)
            .forEach(name ->
                response
                    .configResources()
                    .add(
                        new ListConfigResourcesResponseData.ConfigResource()
                            .setResourceType(type.id())
                            .setResourceName(name)));
      }
    }
    call.respond(response);
  }

  private static Collection<String> names(ConfigResource.Type type, ClusterImage image) {
    Stream<String> names =
        switch (type) {
          case TOPIC -> image.topicIds().keySet().stream();
          case BROKER, BROKER_LOGGER ->
              image.brokers().values().stream()
                  .filter(broker -> !broker.fenced())
                  .map(broker -> Integer.toString(broker.id()));
          default ->
              image.configs().keySet().stream()
                  .filter(resource -> resource.type() == type)
                  .map(ConfigResource::name);
        };
    return names.collect(Collectors.toCollection(TreeSet::new));
  }
}
