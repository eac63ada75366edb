package io.barnabas.cluster.configs;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.net.Access;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies the BROKER_LOGGER resources of an IncrementalAlterConfigs request to this node's loggers,
 * and passes all other resources to the next handler. Changed levels last until the process ends.
 */
final class LoggerLevelsHandler extends Handler<IncrementalAlterConfigsRequestData> {
  private static final byte LOGGERS = ConfigResource.Type.BROKER_LOGGER.id();

  private static final Set<String> LEVELS =
      Set.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");

  private static final String VALID_LEVELS = "DEBUG, ERROR, FATAL, INFO, TRACE, WARN";

  private final ApiHandler<IncrementalAlterConfigsRequestData> others;
  private final int nodeId;
  private final Optional<LoggerLevels> loggers;

  /**
   * Creates a handler that passes all resources except loggers to {@code others}.
   *
   * @param loggers empty if log levels cannot be changed at run time
   */
  LoggerLevelsHandler(
      ApiHandler<IncrementalAlterConfigsRequestData> others,
      int nodeId,
      Optional<LoggerLevels> loggers) {
    super(others);
    this.others = others;
    this.nodeId = nodeId;
    this.loggers = loggers;
  }

  @Override
  public void handle(IncrementalAlterConfigsRequestData request, Call call) {
    IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection rest =
        new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
    List<AlteredConfigs> own = new ArrayList<>();
    for (AlterConfigsResource resource : request.resources()) {
      if (resource.resourceType() == LOGGERS) {
        own.add(IncrementalAlterConfigsHandler.requestedChanges(resource));
      } else {
        rest.add(resource.duplicate());
      }
    }
    if (own.isEmpty()) {
      others.handle(request, call);
      return;
    }
    Map<String, List<AlteredConfigs>> byName = new LinkedHashMap<>();
    own.forEach(one -> byName.computeIfAbsent(one.name(), _ -> new ArrayList<>(1)).add(one));
    List<AlteredConfigs.Response> responses = new ArrayList<>();
    for (List<AlteredConfigs> same : byName.values()) {
      responses.add(changeLevels(same, request.validateOnly(), call.access().atClientListener()));
    }
    IncrementalAlterConfigsResponseData mine = IncrementalAlterConfigsHandler.toResponse(responses);
    if (rest.isEmpty()) {
      call.respond(mine);
      return;
    }
    others.handle(
        request.duplicate().setResources(rest),
        new InterceptedCall(
            call,
            response -> {
              if (response instanceof IncrementalAlterConfigsResponseData theirs) {
                theirs.responses().addAll(mine.responses());
              }
              call.respond(response);
            }));
  }

  private AlteredConfigs.Response changeLevels(
      List<AlteredConfigs> same, boolean validateOnly, Access access) {
    AlteredConfigs wanted = same.getFirst();
    try {
      if (same.size() > 1) {
        throw new InvalidRequestException("Each resource must appear at most once.");
      }
      if (!access.allowsOnCluster(AclOperation.ALTER_CONFIGS)) {
        throw new ClusterAuthorizationException(Errors.CLUSTER_AUTHORIZATION_FAILED.message());
      }
      LoggerLevels levels = check(wanted);
      if (!validateOnly) {
        wanted.ops().forEach(op -> levels.change(op.name(), op.value().filter(v -> isSet(op))));
      }
      return new AlteredConfigs.Response(wanted.type(), wanted.name(), Errors.NONE, "");
    } catch (ApiException e) {
      return new AlteredConfigs.Response(
          wanted.type(),
          wanted.name(),
          Errors.forException(e),
          Optional.ofNullable(ErrorMessages.messageOf(e)).orElse(""));
    }
  }

  private static boolean isSet(Op op) {
    return op.type() == OpType.SET.id();
  }

  private LoggerLevels check(AlteredConfigs wanted) {
    if (wanted.ops().stream().map(Op::name).distinct().count() < wanted.ops().size()) {
      throw new InvalidRequestException("Error due to duplicate config keys");
    }
    try {
      if (Integer.parseInt(wanted.name()) != nodeId) {
        throw new InvalidRequestException(
            "Unexpected node id. Expected %s, but received %s".formatted(nodeId, wanted.name()));
      }
    } catch (NumberFormatException e) {
      throw new InvalidRequestException(
          "Node id must be an integer, but it is: " + wanted.name(), e);
    }
    LoggerLevels levels =
        loggers.orElseThrow(
            () -> new InvalidRequestException("The levels of loggers cannot be changed here."));
    Set<String> known = levels.levels().keySet();
    wanted.ops().forEach(op -> check(op, known));
    return levels;
  }

  private static void check(Op op, Set<String> known) {
    OpType type = OpType.forId(op.type());
    if (type != OpType.SET && type != OpType.DELETE) {
      throw new InvalidRequestException(
          "%s operation is not allowed for the BROKER_LOGGER resource"
              .formatted(type == null ? "Unknown" : type));
    }
    if (type == OpType.SET && op.value().isEmpty()) {
      throw new InvalidRequestException("Null value not supported for : " + op.name());
    }
    if (!known.contains(op.name())) {
      throw new InvalidConfigurationException("Logger %s does not exist!".formatted(op.name()));
    }
    if (type == OpType.DELETE && op.name().equals(LoggerLevels.ROOT)) {
      throw new InvalidRequestException("Removing the log level of the root logger is not allowed");
    }
    op.value()
        .filter(level -> type == OpType.SET && !LEVELS.contains(level))
        .ifPresent(level -> {
          throw new InvalidConfigurationException(
              ("Cannot set the log level of %s to %s as it is not a supported log level. Valid"
                      + " log levels are %s")
                  .formatted(op.name(), level, VALID_LEVELS));
        });
  }
}
