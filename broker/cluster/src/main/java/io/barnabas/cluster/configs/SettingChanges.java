package io.barnabas.cluster.configs;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Describes setting changes for the audit log. Old and new values are shown only for successful
 * changes, and never for passwords. A refused request shows only names, because it may contain a
 * secret under any name.
 *
 * @param newest supplies this node's current metadata image, which contains a change by the time
 *     that the client gets its response
 * @param node tells which broker settings are passwords
 */
record SettingChanges(Supplier<ClusterImage> newest, NodeSettings node) implements Auditor {
  /** The maximum number of settings that an audit entry names for one resource. */
  private static final int MAX_SETTINGS = 20;

  private static final int MAX_VALUE_LENGTH = 100;
  private static final String DEFAULT = "(default)";

  @Override
  public boolean covers(ApiMessage request, Call call) {
    return request instanceof AlterConfigsRequestData all
        ? !all.validateOnly()
        : !((IncrementalAlterConfigsRequestData) request).validateOnly();
  }

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case AlterConfigsResponseData it -> {
        Map<ConfigResource, List<Op>> asked = new HashMap<>();
        for (var each : ((AlterConfigsRequestData) request).resources()) {
          AlteredConfigs all = AlterConfigsHandler.requestedChanges(each);
          asked.put(all.resource(), opsWithImplicitDeletes(before, all));
        }
        yield it.responses().stream()
            .map(each ->
                change(before, each.resourceType(), each.resourceName(), asked, each.errorCode()));
      }
      case IncrementalAlterConfigsResponseData it -> {
        Map<ConfigResource, List<Op>> asked = new HashMap<>();
        for (var each : ((IncrementalAlterConfigsRequestData) request).resources()) {
          AlteredConfigs some = IncrementalAlterConfigsHandler.requestedChanges(each);
          asked.put(some.resource(), some.ops());
        }
        yield it.responses().stream()
            .map(each ->
                change(before, each.resourceType(), each.resourceName(), asked, each.errorCode()));
      }
      default -> Stream.empty();
    };
  }

  /**
   * Returns the request's operations plus a DELETE for each existing setting that the request
   * omits, because AlterConfigs deletes omitted settings.
   */
  private static List<Op> opsWithImplicitDeletes(ClusterImage before, AlteredConfigs all) {
    Set<String> omitted = new TreeSet<>(before.configsOf(all.resource()).keySet());
    all.ops().forEach(op -> omitted.remove(op.name()));
    return Stream.concat(
            omitted.stream().map(name -> new Op(name, OpType.DELETE, Optional.empty())),
            all.ops().stream())
        .toList();
  }

  private Change change(
      ClusterImage before,
      byte type,
      String name,
      Map<ConfigResource, List<Op>> asked,
      short errorCode) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.forId(type), name);
    Errors error = Errors.forCode(errorCode);
    List<String> settings =
        asked.getOrDefault(resource, List.of()).stream()
            .sorted(Comparator.comparing(op -> isUnchanged(before, resource, op)))
            .limit(MAX_SETTINGS + 1L)
            .map(op ->
                error == Errors.NONE
                    ? describeAppliedChange(before, resource, op)
                    : Change.shortened(op.name()))
            .collect(Collectors.toCollection(ArrayList::new));
    if (settings.size() > MAX_SETTINGS) {
      settings.set(MAX_SETTINGS, "and more");
    }
    String detail = settings.isEmpty() ? "" : ": " + String.join(", ", settings);
    return new Change(Deed.CONFIGURE, formatResource(resource), detail, error);
  }

  /**
   * Returns whether the operation leaves the setting's value as it is. Tools write back all
   * settings, so the audit entry lists the few changed ones first.
   */
  private static boolean isUnchanged(ClusterImage before, ConfigResource resource, Op op) {
    return op.value().equals(value(before, resource, op));
  }

  private String describeAppliedChange(ClusterImage before, ConfigResource resource, Op op) {
    if (resource.type() == ConfigResource.Type.BROKER && !isKnownNonPassword(op.name())) {
      return Change.shortened(op.name());
    }
    String now =
        formatValue(op.type() == OpType.SET.id() ? op.value() : value(newest.get(), resource, op));
    // Logger levels are not in the metadata image, so the old level is unknown.
    return resource.type() == ConfigResource.Type.BROKER_LOGGER
        ? "%s to %s".formatted(op.name(), now)
        : "%s from %s to %s".formatted(op.name(), formatValue(value(before, resource, op)), now);
  }

  private boolean isKnownNonPassword(String name) {
    return node.descriptions()
        .find(name)
        .filter(each -> each.type() != ConfigDef.Type.PASSWORD)
        .isPresent();
  }

  private static Optional<String> value(ClusterImage image, ConfigResource resource, Op op) {
    return Optional.ofNullable(image.configsOf(resource).get(op.name()));
  }

  private static String formatValue(Optional<String> value) {
    return value.map(text -> Printable.shortened(text, MAX_VALUE_LENGTH)).orElse(DEFAULT);
  }

  /**
   * Formats a resource's type and name for the audit log. An empty name, which means all brokers,
   * is shown as "(all)".
   */
  private static String formatResource(ConfigResource resource) {
    String kind = resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return "%s %s".formatted(kind, resource.name().isEmpty() ? "(all)" : resource.name());
  }
}
