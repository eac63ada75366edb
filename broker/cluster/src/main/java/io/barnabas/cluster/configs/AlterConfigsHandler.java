package io.barnabas.cluster.configs;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.cluster.configs.alteration.AlterConfigs;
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
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Replaces all settings of topics, brokers, groups and subscriptions to clients' metrics. A setting
 * that the request omits returns to its default. Answers when the settings are in effect on this
 * node.
 *
 * <p>Any node accepts the settings of any broker. Kafka accepts them only at that broker.
 *
 * <p>Versions 0 to 2. Version 1 changed nothing on the wire; 2 has tagged fields.
 */
final class AlterConfigsHandler extends Handler<AlterConfigsRequestData> {
  private final Supplier<ClusterImage> images;
  private final MetadataWriter writer;
  private final LiveSettings settings;

  /** Changes through the controller. */
  AlterConfigsHandler(Supplier<ClusterImage> images, MetadataWriter writer, LiveSettings settings) {
    super(ApiKeys.ALTER_CONFIGS, 0, 2);
    this.images = images;
    this.writer = writer;
    this.settings = settings;
  }

  @Override
  public void handle(AlterConfigsRequestData request, Call call) {
    List<AlteredConfigs.Answer> forbidden = new ArrayList<>();
    List<AlteredConfigs> asked =
        AlteredConfigs.allowed(
            request.resources().stream().map(AlterConfigsHandler::asked).toList(),
            call.access(),
            forbidden);
    AlterConfigs command =
        new AlterConfigs(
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

  /** The settings that a request gives one resource. */
  static AlteredConfigs asked(AlterConfigsResource resource) {
    List<Op> ops =
        resource.configs().stream()
            .map(c -> new Op(c.name(), OpType.SET, Optional.ofNullable(c.value())))
            .toList();
    return new AlteredConfigs(resource.resourceType(), resource.resourceName(), ops);
  }

  private static AlterConfigsResponseData answer(
      List<AlteredConfigs.Answer> forbidden, List<AlteredConfigs.Answer> others) {
    List<AlteredConfigs.Answer> answers = new ArrayList<>(others);
    answers.addAll(forbidden);
    AlterConfigsResponseData response = new AlterConfigsResponseData();
    for (AlteredConfigs.Answer one : answers) {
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
