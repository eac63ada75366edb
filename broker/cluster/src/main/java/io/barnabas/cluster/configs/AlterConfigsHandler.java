package io.barnabas.cluster.configs;

import io.barnabas.api.Handler;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.net.Call;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles AlterConfigs, which replaces all settings of topics, brokers, groups and client metrics
 * subscriptions. A setting that the request omits returns to its default. Responds when the
 * settings are in effect on this node, or after half of the default timeout.
 *
 * <p>Any node accepts the settings of any broker. Kafka accepts them only at that broker.
 *
 * <p>Versions 0 to 2. Version 1 changed nothing on the wire; 2 has tagged fields.
 */
final class AlterConfigsHandler extends Handler<AlterConfigsRequestData> {
  private final ConfigWriter writer;

  AlterConfigsHandler(ConfigWriter writer) {
    super(ApiKeys.ALTER_CONFIGS, 0, 2);

    this.writer = writer;
  }

  @Override
  public void handle(AlterConfigsRequestData request, Call call) {
    writer.alter(
        request.resources().stream().map(AlterConfigsHandler::requestedChanges).toList(),
        /* replacesAll= */ true,
        request.validateOnly(),
        call,
        AlterConfigsHandler::toResponse);
  }

  /** Converts one resource of an AlterConfigs request into a list of SET operations. */
  static AlteredConfigs requestedChanges(AlterConfigsResource resource) {
    List<Op> ops =
        resource.configs().stream()
            .map(c -> new Op(c.name(), OpType.SET, Optional.ofNullable(c.value())))
            .toList();
    return new AlteredConfigs(resource.resourceType(), resource.resourceName(), ops);
  }

  static AlterConfigsResponseData toResponse(List<AlteredConfigs.Response> responses) {
    AlterConfigsResponseData response = new AlterConfigsResponseData();
    for (AlteredConfigs.Response one : responses) {
      response
          .responses()
          .add(
              new AlterConfigsResourceResponse()
                  .setResourceType(one.type())
                  .setResourceName(one.name())
                  .setErrorCode(one.error().code())
                  .setErrorMessage(one.message().isEmpty() ? null : one.message()));
    }
    return response;
  }
}
