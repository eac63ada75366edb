package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AllowedOperations;
import io.barnabas.reports.mirror.MirrorsQuery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Collects what an export leaves out. Its lists are complete, however long they get. */
final class Omissions {
  static final String DEFECTIVE =
      "The file leaves out these objects, whose names are ambiguous or match no client";

  private static final String SETTINGS = "The file does not have these settings";

  private final Map<String, List<String>> namesByReason = new LinkedHashMap<>();

  /** Adds a whole sentence. */
  void add(String sentence) {
    namesByReason.putIfAbsent(sentence, List.of());
  }

  /** Adds a name to the list that follows the beginning of a sentence. */
  void add(String reason, String name) {
    namesByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(name);
  }

  List<String> sentences() {
    return namesByReason.entrySet().stream()
        .map(each ->
            each.getValue().isEmpty()
                ? each.getKey()
                : "%s: %s.".formatted(each.getKey(), String.join(", ", each.getValue())))
        .toList();
  }

  /** Names the mirrors, and the dynamic settings of anything but topics. */
  void addWhatTheFormatLacks(Admin admin, Reports reports) {
    if (!AllowedOperations.onCluster(admin)
        .operations()
        .containsAll(List.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS))) {
      add(
          "The file has no mirrors, and no settings of the cluster, nodes and groups. To have them"
              + " named, you need the operations describe and describe-configs on the cluster.");
      return;
    }
    try {
      addSettingsAndMirrors(admin, reports);
    } catch (AdminException | KafkaException e) {
      // The file is complete without these names, so an unreachable broker must not prevent it.
      add(
          "The file has no mirrors, and no settings of the cluster, nodes and groups. They cannot"
              + " all be named. "
              + ErrorMessages.of(e));
    }
  }

  private void addSettingsAndMirrors(Admin admin, Reports reports) {
    List<Integer> brokers = Brokers.unfenced(admin);
    addOwn(admin, ResourceSettings.ofCluster());
    brokers.forEach(
        id -> addOwn(admin, ResourceSettings.ofNode(admin, ConfigResource.Type.BROKER, id)));
    var types = Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS);
    try {
      Blocking.await(admin.listConfigResources(types, new ListConfigResourcesOptions()).all())
          .stream()
          .map(it -> "those of the %s %s".formatted(Acl.text(it.type()), it.name()))
          .sorted()
          .forEach(name -> add(SETTINGS, name));
    } catch (UnsupportedVersionException _) {
      add("The file has no settings of groups and client metrics, which this cluster cannot list.");
    }
    Mirrors.readFrom(reports, brokers, MirrorsQuery.ALL)
        .mirrors()
        .forEach(it -> add("The file has the topics of these mirrors as ordinary ones", it.name()));
  }

  private void addOwn(Admin admin, ResourceSettings settings) {
    settings
        .ownValues(admin)
        .keySet()
        .forEach(name -> add(SETTINGS, "%s of %s".formatted(name, settings.owner())));
  }
}
