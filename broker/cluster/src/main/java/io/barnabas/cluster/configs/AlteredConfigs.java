package io.barnabas.cluster.configs;

import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.net.Access;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A resource of a request that changes settings, kept for the response.
 *
 * @param type as the client sent it, known or not
 */
record AlteredConfigs(byte type, String name, List<Op> ops) {
  ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.forId(type), name);
  }

  Change change() {
    return new Change(resource(), ops);
  }

  /** A restore from tiered storage creates ACLs, so it needs permission to do that. */
  private boolean directsRestore() {
    return ops.stream().anyMatch(op -> op.name().startsWith("remote.storage.restore."));
  }

  /** The error for a client that may not do the operation on the settings; NONE if it may. */
  static Errors forbidden(Access access, AclOperation operation, byte type, String name) {
    return switch (ConfigResource.Type.forId(type)) {
      case TOPIC ->
          access.allows(operation, ResourceType.TOPIC, name)
              ? Errors.NONE
              : Errors.TOPIC_AUTHORIZATION_FAILED;
      case GROUP ->
          access.allows(operation, ResourceType.GROUP, name)
              ? Errors.NONE
              : Errors.GROUP_AUTHORIZATION_FAILED;
      case BROKER, BROKER_LOGGER, CLIENT_METRICS ->
          access.allowsOnCluster(operation) ? Errors.NONE : Errors.CLUSTER_AUTHORIZATION_FAILED;
      // Refused for its type.
      case UNKNOWN -> Errors.NONE;
    };
  }

  /**
   * Sorts out the resources that the client may not alter.
   *
   * @param forbidden receives the responses for those resources
   * @return the resources that the client may alter
   */
  static List<AlteredConfigs> allowed(
      List<AlteredConfigs> asked, Access access, List<Response> forbidden) {
    List<AlteredConfigs> allowed = new ArrayList<>();
    for (AlteredConfigs one : asked) {
      Errors error = forbidden(access, AclOperation.ALTER_CONFIGS, one.type(), one.name());
      if (error == Errors.NONE && one.directsRestore()) {
        error = forbidden(access, AclOperation.ALTER, one.type(), one.name());
      }
      if (error == Errors.NONE) {
        allowed.add(one);
      } else {
        forbidden.add(new Response(one.type(), one.name(), error, error.message()));
      }
    }
    return allowed;
  }

  static List<Response> responses(List<AlteredConfigs> asked, List<ResourceResult> results) {
    Map<ConfigResource, AlteredConfigs> byResource = new HashMap<>();
    asked.forEach(one -> byResource.putIfAbsent(one.resource(), one));
    List<Response> responses = new ArrayList<>();
    for (ResourceResult result : results) {
      AlteredConfigs one = byResource.get(result.resource());
      if (one == null) {
        throw new IllegalStateException("The request did not name " + result.resource());
      }
      responses.add(
          new Response(one.type(), one.name(), result.error(), result.message().orElse("")));
    }
    return responses;
  }

  static List<Response> responses(List<AlteredConfigs> asked, Errors error) {
    return asked.stream()
        .map(one -> new Response(one.type(), one.name(), error, error.message()))
        .toList();
  }

  /**
   * The outcome for one resource.
   *
   * @param message empty if the change was not refused
   */
  record Response(byte type, String name, Errors error, String message) {}
}
