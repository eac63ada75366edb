package io.barnabas.cluster.configs;

import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.settings.LiveSettings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeConfigs for topics, this node, its loggers, groups and client metrics
 * subscriptions. The response omits the values of secrets.
 *
 * <p>A resource that is named more than once is described once. Kafka describes each mention, so a
 * small request can get a huge response. For the same reason node 1 refuses the name 01, which
 * Kafka accepts.
 *
 * <p>Versions 1 to 4. Version 2 changed nothing on the wire; 3 has types and documentation; 4 has
 * tagged fields.
 */
final class DescribeConfigsHandler extends Handler<DescribeConfigsRequestData> {
  /** Resources of these kinds are described under any name, even if they do not exist. */
  private static final Set<Byte> TYPES_WITH_ANY_NAME =
      Set.of(ConfigResource.Type.GROUP.id(), ConfigResource.Type.CLIENT_METRICS.id());

  /**
   * The maximum number of groups and client metrics subscriptions in one request. They are
   * described even if they do not exist, so nothing else bounds the response.
   */
  private static final int MAX_GROUPS_AND_SUBSCRIPTIONS = 10_000;

  private static final String TOO_MANY =
      "At most %s groups and subscriptions to clients' metrics can be described at once."
          .formatted(MAX_GROUPS_AND_SUBSCRIPTIONS);

  private final Supplier<ClusterImage> images;
  private final LiveSettings settings;

  DescribeConfigsHandler(Supplier<ClusterImage> images, LiveSettings settings) {
    super(ApiKeys.DESCRIBE_CONFIGS, 1, 4);
    this.images = images;
    this.settings = settings;
  }

  @Override
  public void handle(DescribeConfigsRequestData request, Call call) {
    DescribeConfigsResponseData response = new DescribeConfigsResponseData();
    Map<Key, DescribeConfigsResource> resources = new LinkedHashMap<>();
    request
        .resources()
        .forEach(r -> resources.putIfAbsent(new Key(r.resourceType(), r.resourceName()), r));
    ClusterImage image = images.get();
    ConfigDescriber describer = new ConfigDescriber(settings, image);
    boolean tooMany =
        resources.keySet().stream().filter(key -> TYPES_WITH_ANY_NAME.contains(key.type())).count()
            > MAX_GROUPS_AND_SUBSCRIPTIONS;
    for (DescribeConfigsResource resource : resources.values()) {
      response
          .results()
          .add(
              tooMany && TYPES_WITH_ANY_NAME.contains(resource.resourceType())
                  ? tooManyResourcesError(resource)
                  : authorizationFailure(resource, call.access())
                      .orElseGet(() -> describe(resource, image, describer, request)));
    }
    call.respond(response);
  }

  private static Optional<DescribeConfigsResult> authorizationFailure(
      DescribeConfigsResource resource, Access access) {
    Errors error =
        AlteredConfigs.authorizationError(
            access,
            AclOperation.DESCRIBE_CONFIGS,
            resource.resourceType(),
            resource.resourceName());
    return error == Errors.NONE
        ? Optional.empty()
        : Optional.of(
            emptyResultFor(resource).setErrorCode(error.code()).setErrorMessage(error.message()));
  }

  private record Key(byte type, String name) {}

  private static DescribeConfigsResult emptyResultFor(DescribeConfigsResource resource) {
    return new DescribeConfigsResult()
        .setResourceType(resource.resourceType())
        .setResourceName(resource.resourceName());
  }

  private static DescribeConfigsResult tooManyResourcesError(DescribeConfigsResource resource) {
    return emptyResultFor(resource)
        .setErrorCode(Errors.INVALID_REQUEST.code())
        .setErrorMessage(TOO_MANY);
  }

  private DescribeConfigsResult describe(
      DescribeConfigsResource resource,
      ClusterImage image,
      ConfigDescriber describer,
      DescribeConfigsRequestData request) {
    DescribeConfigsResult result = emptyResultFor(resource);
    try {
      List<DescribeConfigsResourceResult> all = describeAllSettings(resource, image, describer);
      return result.setConfigs(selectRequested(all, resource, request));
    } catch (ApiException e) {
      return result
          .setErrorCode(Errors.forException(e).code())
          .setErrorMessage(ErrorMessages.messageOf(e));
    }
  }

  private List<DescribeConfigsResourceResult> describeAllSettings(
      DescribeConfigsResource resource, ClusterImage image, ConfigDescriber describer) {
    String name = resource.resourceName();
    ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
    return switch (type) {
      case TOPIC -> {
        Topic.validate(name);
        if (image.topicByName(name).isEmpty()) {
          throw new UnknownTopicOrPartitionException(Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
        }
        yield describer.describeTopic(name);
      }
      case BROKER -> {
        if (name.isEmpty()) {
          yield describer.describeClusterDefaults();
        }
        requireThisNode(name, " or empty string,");
        yield describer.describeThisNode();
      }
      case BROKER_LOGGER -> {
        if (name.isEmpty()) {
          throw new InvalidRequestException("Broker id must not be empty");
        }
        requireThisNode(name, "");
        yield ConfigDescriber.describeLoggers(LoggerLevels.ofThisProcess());
      }
      case GROUP -> {
        if (name.isEmpty()) {
          throw new InvalidRequestException("Group name must not be empty");
        }
        yield describer.describeGroup(name);
      }
      case CLIENT_METRICS -> {
        if (name.isEmpty()) {
          throw new InvalidRequestException("Client metrics subscription name must not be empty");
        }
        yield describer.describeClientMetrics(name);
      }
      default -> throw new InvalidRequestException("Unsupported resource type: " + type);
    };
  }

  private void requireThisNode(String name, String orElse) {
    int id;
    try {
      id = Integer.parseInt(name);
    } catch (NumberFormatException e) {
      throw new InvalidRequestException("Broker id must be an integer, but it is: " + name);
    }
    if (id != settings.atStart().nodeId() || !Integer.toString(id).equals(name)) {
      throw new InvalidRequestException(
          "Unexpected broker id, expected %s%s but received %s"
              .formatted(settings.atStart().nodeId(), orElse, name));
    }
  }

  private static List<DescribeConfigsResourceResult> selectRequested(
      List<DescribeConfigsResourceResult> all,
      DescribeConfigsResource resource,
      DescribeConfigsRequestData request) {
    List<String> names = resource.configurationKeys();
    // An empty list means all settings, like null. Kafka does the same.
    Set<String> keys = names == null ? Set.of() : new HashSet<>(names);
    List<DescribeConfigsResourceResult> wanted =
        all.stream().filter(c -> keys.isEmpty() || keys.contains(c.name())).toList();
    for (DescribeConfigsResourceResult config : wanted) {
      if (!request.includeSynonyms()) {
        config.setSynonyms(List.of());
      }
      if (!request.includeDocumentation()) {
        config.setDocumentation(null);
      }
    }
    return wanted;
  }
}
