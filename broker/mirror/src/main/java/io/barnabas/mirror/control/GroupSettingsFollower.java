package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.mirror.commands.FollowGroupSettings;
import io.barnabas.world.heap.HeapShare;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Copies the settings of the source's groups, such as dead letter topics. Not thread-safe. */
final class GroupSettingsFollower {
  /** The first version of ListConfigResources that can list the groups with settings. */
  private static final int LIST_RESOURCES_VERSION = 1;

  private static final int GROUPS_AT_ONCE = 50;

  /**
   * The maximum total size of the groups' names, and separately of their settings. The settings are
   * written twice in one entry of the metadata log.
   */
  private static final long MAX_BYTES = 1 << 20;

  private static final String REFUSED =
      FollowGroupSettings.NOT_COPIED
          + ". The source responds with %s; they need DescribeConfigs on the group. A share group"
          + " without its dead letter topic discards failed records.";
  private static final Note TOO_MANY =
      new Note(
          Kind.GROUP, "", "The source's groups have too many settings, so some are not copied.");

  private final TargetCluster target;
  private final SourceCluster source;
  private final LocalGroups local;

  /** The notes of the last round that succeeded. */
  private List<Note> notes;

  GroupSettingsFollower(TargetCluster target, SourceCluster source, LocalGroups local) {
    this.local = local;
    this.target = target;
    this.source = source;
    notes =
        target.storedNotes().stream().filter(GroupSettingsFollower::isAboutGroupSettings).toList();
  }

  static boolean isAboutGroupSettings(Note note) {
    return note.sentence().startsWith(FollowGroupSettings.NOT_COPIED) || note.equals(TOO_MANY);
  }

  List<Note> notes() {
    return notes;
  }

  /**
   * Copies the settings of the source's groups once, unless all of the mirror's topics are
   * promoted.
   */
  void copyGroupSettings() throws IOException {
    if (target.topics().values().stream().noneMatch(MirrorTopic::isReadOnly)) {
      return;
    }
    List<Note> found = new ArrayList<>();
    Map<String, Map<String, String>> settings = readSettings(groupsToCopy(found), found);
    if (!settings.isEmpty()) {
      Set<String> usedHere = local.list(/* hasHadMembers= */ true);
      GroupBounds bounds = target.node().live().atStart().part(GroupBounds.class);
      found.addAll(
          target.submitAndWait(
              new FollowGroupSettings(target.mirror().name(), settings, usedHere, bounds)));
    }
    notes = found.stream().distinct().toList();
  }

  /** The groups that have settings at the source, or whose settings the mirror has set here. */
  private Set<String> groupsToCopy(List<Note> found) throws IOException {
    Set<String> groups = new TreeSet<>();
    target
        .image()
        .mirrors()
        .groupsOf(target.mirror().name())
        .forEach((name, group) -> {
          if (!group.settings().isEmpty()) {
            groups.add(name);
          }
        });
    long bytes = 0;
    for (String name : listSourceGroups()) {
      bytes += HeapShare.bytesOf(name);
      if (bytes > MAX_BYTES) {
        found.add(TOO_MANY);
        break;
      }
      groups.add(name);
    }
    return groups;
  }

  /**
   * The groups with settings, if the source lists them, which includes groups that do not exist
   * yet. Otherwise all groups of the types on which settings have an effect.
   */
  private List<String> listSourceGroups() throws IOException {
    if (listsGroupsWithSettings()) {
      var request =
          new ListConfigResourcesRequestData()
              .setResourceTypes(List.of(ConfigResource.Type.GROUP.id()));
      var response =
          source
              .client()
              .callAny(
                  ListConfigResourcesResponseData.class,
                  ApiKeys.LIST_CONFIG_RESOURCES,
                  LIST_RESOURCES_VERSION,
                  // This broker may be older than the one that was probed, and version 0 cannot
                  // list groups.
                  version -> version == 0 ? new ListConfigResourcesRequestData() : request);
      if (isServed(response.errorCode(), "the groups with settings")) {
        return response.configResources().stream()
            .filter(each -> each.resourceType() == ConfigResource.Type.GROUP.id())
            .map(each -> each.resourceName())
            .toList();
      }
    }
    return groupsOfNewerTypes();
  }

  private List<String> groupsOfNewerTypes() throws IOException {
    List<String> names = new ArrayList<>();
    long bytes = 0;
    for (int broker : source.metadata().brokers().keySet()) {
      for (var group : source.listGroups(broker).orElse(List.of())) {
        boolean isClassic =
            group.groupType().isEmpty() || group.groupType().equalsIgnoreCase("classic");
        if (!isClassic && bytes <= MAX_BYTES) {
          names.add(group.groupId());
          bytes += HeapShare.bytesOf(group.groupId());
        }
      }
    }
    return names;
  }

  private boolean listsGroupsWithSettings() throws IOException {
    var served =
        source
            .client()
            .callAny(
                ApiVersionsResponseData.class,
                ApiKeys.API_VERSIONS,
                0,
                _ -> new ApiVersionsRequestData())
            .apiKeys()
            .find(ApiKeys.LIST_CONFIG_RESOURCES.id);
    return served != null && served.maxVersion() >= LIST_RESOURCES_VERSION;
  }

  /**
   * Returns whether a source's error code means success. A retriable error throws, and a permanent
   * one returns false, so that it cannot hold up a planned promotion.
   *
   * @param what completes the message "The source did not list"
   */
  private static boolean isServed(short errorCode, String what) throws IOException {
    Errors error = Errors.forCode(errorCode);
    if (error.exception() instanceof RetriableException) {
      throw new IOException("The source did not list %s: %s.".formatted(what, error));
    }
    return error == Errors.NONE;
  }

  /**
   * Reads the settings that each group has of its own at the source. Omits the groups for which the
   * source refuses that.
   */
  private Map<String, Map<String, String>> readSettings(Set<String> groups, List<Note> found)
      throws IOException {
    Map<String, Map<String, String>> settings = new TreeMap<>();
    long bytes = 0;
    for (var some : groups.stream().gather(Gatherers.windowFixed(GROUPS_AT_ONCE)).toList()) {
      for (DescribeConfigsResult result :
          source.describeSettings(ConfigResource.Type.GROUP, some)) {
        String group = result.resourceName();
        // Before version 4.0, Kafka has the types of groups, but no settings for them.
        if (!some.contains(group) || result.errorCode() == Errors.INVALID_REQUEST.code()) {
          continue;
        }
        if (!isServed(result.errorCode(), "the settings of a group")) {
          Errors error = Errors.forCode(result.errorCode());
          found.add(new Note(Kind.GROUP, group, REFUSED.formatted(error)));
          continue;
        }
        Map<String, String> own = new TreeMap<>();
        for (var each : result.configs()) {
          if (each.configSource() == ConfigSource.GROUP_CONFIG.id() && each.value() != null) {
            own.put(each.name(), each.value());
            bytes +=
                HeapShare.bytesOf(group)
                    + HeapShare.bytesOf(each.name())
                    + HeapShare.bytesOf(each.value());
          }
        }
        if (bytes > MAX_BYTES) {
          found.add(TOO_MANY);
          return settings;
        }
        settings.put(group, own);
      }
    }
    return settings;
  }
}
