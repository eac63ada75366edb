package io.barnabas.cluster.configs;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.net.Call;
import io.barnabas.settings.LiveSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Changes settings of topics, brokers, groups and subscriptions to clients' metrics. Answers when
 * they are in effect on this node.
 *
 * <p>Any node accepts the settings of any broker. Kafka accepts them only at that broker.
 *
 * <p>Versions 0 and 1. Version 1 has tagged fields.
 */
final class IncrementalAlterConfigsHandler extends Handler<IncrementalAlterConfigsRequestData> {

  private final Supplier<ClusterImage> images;
  private final MetadataWriter writer;
  private final LiveSettings settings;

  /** Changes through the controller. */
  IncrementalAlterConfigsHandler(
      Supplier<ClusterImage> images, MetadataWriter writer, LiveSettings settings) {
    super(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1);
    this.images = images;
    this.writer = writer;
    this.settings = settings;
  }

  @Override
  public void handle(IncrementalAlterConfigsRequestData request, Call call) {
    List<AlteredConfigs.Answer> forbidden = new ArrayList<>();
    List<AlteredConfigs> asked =
        AlteredConfigs.allowed(
            request.resources().stream().map(IncrementalAlterConfigsHandler::asked).toList(),
            call.access(),
            forbidden);
    IncrementalAlterConfigs command =
        new IncrementalAlterConfigs(
            asked.stream().map(AlteredConfigs::change).toList(),
            request.validateOnly(),
            settings.topicDefaults(images.get()),
            settings.atStart().catalog().ofBrokers(),
            settings.atStart().part(GroupBounds.class));
    Futures.answer(
        call,
        writer.submitAndReconcile(
            command,
            request.validateOnly(),
            ResourceResult::error,
            MetadataWriter.DEFAULT_TIMEOUT_MS),
        results -> answer(forbidden, AlteredConfigs.answers(asked, results)),
        error -> answer(forbidden, AlteredConfigs.answers(asked, error)));
  }

  /** The changes that a request asks for in one resource. */
  static AlteredConfigs asked(AlterConfigsResource resource) {
    List<Op> ops =
        resource.configs().stream()
            .map(c -> new Op(c.name(), c.configOperation(), Optional.ofNullable(c.value())))
            .toList();
    return new AlteredConfigs(resource.resourceType(), resource.resourceName(), ops);
  }

  private static IncrementalAlterConfigsResponseData answer(
      List<AlteredConfigs.Answer> forbidden, List<AlteredConfigs.Answer> others) {
    List<AlteredConfigs.Answer> all = new ArrayList<>(others);
    all.addAll(forbidden);
    return answer(all);
  }

  /** The response with the outcome for each resource. */
  static IncrementalAlterConfigsResponseData answer(List<AlteredConfigs.Answer> answers) {
    IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
    for (AlteredConfigs.Answer one : answers) {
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
