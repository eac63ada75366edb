package io.barnabas.cluster.configs;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.cluster.configs.AlteredConfigs.Response;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Authorizes changes of brokers' settings at the client's own listener, before the request goes to
 * the active controller. Kafka does so too, so an authorizer may rely on it to keep the clients of
 * one listener from changing brokers.
 */
final class BrokerConfigsCheck<Q extends ApiMessage> extends Handler<Q> {
  private static final byte BROKER = ConfigResource.Type.BROKER.id();

  private final ApiHandler<Q> next;
  private final Function<Q, List<AlteredConfigs>> brokersIn;
  private final UnaryOperator<Q> withoutBrokers;
  private final BiConsumer<ApiMessage, List<Response>> addToResponse;

  private BrokerConfigsCheck(
      ApiHandler<Q> next,
      Function<Q, List<AlteredConfigs>> brokersIn,
      UnaryOperator<Q> withoutBrokers,
      BiConsumer<ApiMessage, List<Response>> addToResponse) {
    super(next);
    this.next = next;
    this.brokersIn = brokersIn;
    this.withoutBrokers = withoutBrokers;
    this.addToResponse = addToResponse;
  }

  static ApiHandler<AlterConfigsRequestData> ofAlterConfigs(
      ApiHandler<AlterConfigsRequestData> next) {
    return new BrokerConfigsCheck<>(
        next,
        request ->
            request.resources().stream()
                .filter(each -> each.resourceType() == BROKER)
                .map(AlterConfigsHandler::requestedChanges)
                .toList(),
        request -> {
          var rest = request.duplicate();
          rest.resources().removeIf(each -> each.resourceType() == BROKER);
          return rest;
        },
        (response, refusals) ->
            ((AlterConfigsResponseData) response)
                .responses()
                .addAll(AlterConfigsHandler.toResponse(refusals).responses()));
  }

  static ApiHandler<IncrementalAlterConfigsRequestData> ofIncrementalAlterConfigs(
      ApiHandler<IncrementalAlterConfigsRequestData> next) {
    return new BrokerConfigsCheck<>(
        next,
        request ->
            request.resources().stream()
                .filter(each -> each.resourceType() == BROKER)
                .map(IncrementalAlterConfigsHandler::requestedChanges)
                .toList(),
        request -> {
          var rest = request.duplicate();
          rest.resources().removeIf(each -> each.resourceType() == BROKER);
          return rest;
        },
        (response, refusals) ->
            ((IncrementalAlterConfigsResponseData) response)
                .responses()
                .addAll(IncrementalAlterConfigsHandler.toResponse(refusals).responses()));
  }

  @Override
  public void handle(Q request, Call call) {
    List<AlteredConfigs> brokers = brokersIn.apply(request);
    if (brokers.isEmpty()
        || call.access().atClientListener().allowsOnCluster(AclOperation.ALTER_CONFIGS)) {
      next.handle(request, call);
      return;
    }
    List<Response> refusals =
        AlteredConfigs.responses(brokers, Errors.CLUSTER_AUTHORIZATION_FAILED);
    next.handle(
        withoutBrokers.apply(request),
        new InterceptedCall(
            call,
            response -> {
              addToResponse.accept(response, refusals);
              call.respond(response);
            }));
  }
}
