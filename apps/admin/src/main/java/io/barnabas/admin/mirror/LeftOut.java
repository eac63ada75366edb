package io.barnabas.admin.mirror;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.security.Users;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.units.Amounts;
import io.barnabas.mirror.commands.MirrorRules;
import io.barnabas.reports.mirror.MirrorsReport.Kind;
import io.barnabas.reports.mirror.MirrorsReport.Note;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Finds what a source has and a mirror would not copy. */
record LeftOut(Admin source, Admin here) {
  List<Note> find(List<String> topics) {
    return Stream.of(
            internalTopics(),
            settings(topics),
            unlessRefused(Kind.GROUP, "groups", this::groups),
            unlessRefused(Kind.ACL, "ACLs", this::acls),
            unlessRefused(Kind.QUOTA, "quotas", this::quotas),
            unlessRefused(Kind.USER, "SCRAM users", this::users))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Note> unlessRefused(Kind kind, String what, Supplier<List<Note>> finder) {
    try {
      return finder.get();
    } catch (SecurityDisabledException _) {
      return List.of();
    } catch (AuthorizationException | UnsupportedVersionException e) {
      return List.of(
          new Note(kind, "", "The %s cannot be listed. %s".formatted(what, ErrorMessages.of(e))));
    }
  }

  private List<Note> internalTopics() {
    return Blocking.await(source.listTopics().names()).stream()
        .filter(MirrorRules::isInternal)
        .sorted()
        .map(it -> new Note(Kind.TOPIC, it, "Internal topics are not copied."))
        .toList();
  }

  private List<Note> settings(List<String> topics) {
    Map<String, Config> configs = TopicConfigs.read(source, topics).byTopic();
    List<Note> notes = new ArrayList<>();
    Map<Note, List<String>> topicsWith = new LinkedHashMap<>();
    for (String topic : topics) {
      Config config = configs.get(topic);
      if (config == null) {
        notes.add(
            new Note(Kind.SETTING, topic, "Its settings need DescribeConfigs at the source."));
        continue;
      }
      for (ConfigEntry each : config.entries()) {
        if (each.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
            && each.value() != null) {
          MirrorRules.whyLeftOut(each.name(), each.value())
              .map(why -> new Note(Kind.SETTING, each.name(), why))
              .ifPresent(
                  note -> topicsWith.computeIfAbsent(note, _ -> new ArrayList<>()).add(topic));
        }
      }
    }
    topicsWith.forEach((note, names) ->
        notes.add(
            new Note(
                Kind.SETTING,
                note.subject(),
                "%s It is set on %s.".formatted(note.sentence(), Amounts.abbreviatedList(names)))));
    return notes;
  }

  private List<Note> groups() {
    List<ConfigResource> shareGroups =
        Blocking.await(source.listGroups().all()).stream()
            .filter(it -> it.type().equals(Optional.of(GroupType.SHARE)))
            .map(it -> new ConfigResource(ConfigResource.Type.GROUP, it.groupId()))
            .toList();
    var settings = source.describeConfigs(shareGroups).values();
    List<Note> notes = new ArrayList<>();
    for (ConfigResource group : shareGroups) {
      notes.add(new Note(Kind.GROUP, group.name(), "A share group's progress is not copied."));
      try {
        var _ = Blocking.await(Objects.requireNonNull(settings.get(group)));
      } catch (AuthorizationException _) {
        notes.add(
            new Note(Kind.GROUP, group.name(), "Its settings need DescribeConfigs at the source."));
      }
    }
    return notes;
  }

  private List<Note> acls() {
    Collection<AclBinding> acls =
        Blocking.await(source.describeAcls(AclBindingFilter.ANY).values());
    if (!acls.isEmpty() && !hasAuthorizer()) {
      return List.of(
          new Note(
              Kind.ACL, "", "The source has ACLs, and this cluster has no authorizer for them."));
    }
    return acls.stream()
        .flatMap(acl ->
            MirrorRules.whyLeftOut(acl)
                .map(why -> new Note(Kind.ACL, acl.entry().principal(), why))
                .stream())
        .distinct()
        .toList();
  }

  private boolean hasAuthorizer() {
    try {
      var _ = Blocking.await(here.describeAcls(AclBindingFilter.ANY).values());
      return true;
    } catch (SecurityDisabledException | UnknownServerException _) {
      // An authorizer plug-in without ACLs responds with the second error.
      return false;
    }
  }

  /**
   * Checks that the source's quotas can be read, and throws if not. It returns no notes, because
   * readable quotas are all copied.
   */
  private List<Note> quotas() {
    var _ = Blocking.await(source.describeClientQuotas(ClientQuotaFilter.all()).entities());
    return List.of();
  }

  private List<Note> users() {
    Set<String> missing = new TreeSet<>();
    Users.list(source).forEach(it -> missing.add(it.user()));
    Users.list(here).forEach(it -> missing.remove(it.user()));
    return missing.stream()
        .map(it -> new Note(Kind.USER, it, "Passwords cannot be read: create the user here."))
        .toList();
  }
}
