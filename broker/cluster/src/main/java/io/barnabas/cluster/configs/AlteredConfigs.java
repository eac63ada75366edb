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
 * The setting changes that an AlterConfigs or IncrementalAlterConfigs request asks for on one
 * resource.
 *
 * @param type the ID of the resource type as the client sent it. The response repeats it, even if
 *     it is unknown.
 */
record AlteredConfigs(byte type, String name, List<Op> ops) {
  ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.forId(type), name);
  }

  Change change() {
    return new Change(resource(), ops);
  }

  /**
   * Returns whether the request changes a setting that controls a restore from tiered storage. A
   * restore creates ACLs, so such a change needs ALTER as well as ALTER_CONFIGS.
   */
  private boolean changesRestoreSettings() {
    return ops.stream().anyMatch(op -> op.name().startsWith("remote.storage.restore."));
  }

  /**
   * Returns the authorization error if the client may not perform the operation on this resource's
   * settings, or NONE if it may.
   */
  static Errors authorizationError(Access access, AclOperation operation, byte type, String name) {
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
      // The request is refused later, because its resource type is unknown.
      case UNKNOWN -> Errors.NONE;
    };
  }

  /**
   * Returns the resources whose settings the client's ACLs allow it to alter.
   *
   * @param forbidden receives an authorization error for each of the other resources
   */
  static List<AlteredConfigs> filterAuthorized(
      List<AlteredConfigs> asked, Access access, List<Response> forbidden) {
    List<AlteredConfigs> allowed = new ArrayList<>();
    for (AlteredConfigs one : asked) {
      Errors error = authorizationError(access, AclOperation.ALTER_CONFIGS, one.type(), one.name());
      if (error == Errors.NONE && one.changesRestoreSettings()) {
        error = authorizationError(access, AclOperation.ALTER, one.type(), one.name());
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
