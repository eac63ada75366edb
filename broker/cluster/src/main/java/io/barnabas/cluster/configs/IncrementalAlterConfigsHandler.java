package io.barnabas.cluster.configs;

import io.barnabas.api.Handler;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.net.Call;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Changes settings of topics, brokers, groups and subscriptions to clients' metrics. Responds when
 * they are in effect on this node, or after half of the default timeout.
 *
 * <p>Any node accepts the settings of any broker. Kafka accepts them only at that broker.
 *
 * <p>Versions 0 and 1. Version 1 has tagged fields.
 */
final class IncrementalAlterConfigsHandler extends Handler<IncrementalAlterConfigsRequestData> {

  private final ConfigWriter writer;

  IncrementalAlterConfigsHandler(ConfigWriter writer) {
    super(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1);

    this.writer = writer;
  }

  @Override
  public void handle(IncrementalAlterConfigsRequestData request, Call call) {
    writer.alter(
        request.resources().stream().map(IncrementalAlterConfigsHandler::requestedChanges).toList(),
        /* replacesAll= */ false,
        request.validateOnly(),
        call,
        IncrementalAlterConfigsHandler::toResponse);
  }

  /** Converts one resource of an IncrementalAlterConfigs request into its list of operations. */
  static AlteredConfigs requestedChanges(AlterConfigsResource resource) {
    List<Op> ops =
        resource.configs().stream()
            .map(c -> new Op(c.name(), c.configOperation(), Optional.ofNullable(c.value())))
            .toList();
    return new AlteredConfigs(resource.resourceType(), resource.resourceName(), ops);
  }

  /** The response with the outcome for each resource. */
  static IncrementalAlterConfigsResponseData toResponse(List<AlteredConfigs.Response> responses) {
    IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
    for (AlteredConfigs.Response one : responses) {
      response
          .responses()
          .add(
              new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                  .setResourceType(one.type())
                  .setResourceName(one.name())
                  .setErrorCode(one.error().code())
                  .setErrorMessage(one.message().isEmpty() ? null : one.message()));
    }
    return response;
  }
}
