package io.barnabas.admin.apply;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.Quotas;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.declared.YamlWriter;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.Acls;
import io.barnabas.admin.security.Users;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Describes a cluster as a declaration, whose application to that cluster changes nothing.
 *
 * @param prefixes select the objects by name, and become the file's {@code owns}; empty for all
 * @param warnings receives a sentence for each thing that the file leaves out
 */
public record Export(
    Admin admin, Reports reports, List<String> prefixes, Consumer<String> warnings) {

  /** Returns the YAML text of these sections. All quotas are exported with the users. */
  public String yaml(Set<Section> sections) {
    return YamlWriter.write(document(sections));
  }

  /** Returns the same declaration as maps, lists and values. */
  public Map<String, Object> document(Set<Section> sections) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("version", 1);
    document.put("cluster", Blocking.await(admin.describeCluster().clusterId()));
    if (!prefixes.isEmpty()) {
      Map<String, Object> owns = new LinkedHashMap<>();
      sections.stream().sorted().forEach(section -> owns.put(section.key(), prefixes));
      document.put("owns", owns);
    }
    if (sections.contains(Section.TOPICS)) {
      putUnlessEmpty(document, "topics", topics());
    }
    if (sections.contains(Section.USERS)) {
      List<Quotas> quotas = Quotas.list(admin);
      putUnlessEmpty(document, "users", users(quotas));
      putUnlessEmpty(document, "quotas", otherQuotas(quotas));
    }
    if (sections.contains(Section.SCHEMAS)) {
      putUnlessEmpty(document, "schemas", schemas());
    }
    return document;
  }

  private static void putUnlessEmpty(Map<String, Object> target, String key, Object value) {
    if (!value.equals(Map.of()) && !value.equals(List.of())) {
      target.put(key, value);
    }
  }

  private boolean isSelected(String name) {
    return prefixes.isEmpty() || prefixes.stream().anyMatch(name::startsWith);
  }

  private void warnOf(List<String> names, String sentence) {
    if (!names.isEmpty()) {
      warnings.accept("%s: %s.".formatted(sentence, Amounts.abbreviatedList(names)));
    }
  }

  private Map<String, Object> topics() {
    List<String> names =
        Topics.names(admin, false).stream()
            .filter(name -> isSelected(name) && !Names.isInternalTopic(name))
            .sorted()
            .toList();
    LiveTopics live = new LiveTopics(admin, names);
    Map<String, Object> topics = new TreeMap<>();
    List<String> uneven = new ArrayList<>();
    for (TopicDescription topic : names.stream().flatMap(it -> live.find(it).stream()).toList()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("partitions", topic.partitions().size());
      SortedSet<Integer> counts = live.replicaCounts(topic);
      if (counts.size() == 1) {
        fields.put("replicas", counts.first());
      } else {
        uneven.add(topic.name());
      }
      putUnlessEmpty(fields, "config", live.ownSettings(topic.name()));
      topics.put(topic.name(), fields);
    }
    warnOf(uneven, "The key replicas is left out where the count is uneven or changing");
    return topics;
  }

  private Map<String, Map<String, Object>> users(List<Quotas> quotas) {
    Map<String, Map<String, Object>> users = new TreeMap<>();
    List<String> withPassword =
        Users.list(admin).stream()
            .map(it -> keyOfUser(it.user()))
            .filter(this::isSelected)
            .toList();
    withPassword.forEach(name -> users.put(name, new LinkedHashMap<>()));
    warnOf(withPassword, "Passwords cannot be read, so the file has none for these users");
    Acls.sorted(Acls.allIfListed(admin, cause -> warnings.accept("The file has no ACLs. " + cause)))
        .stream()
        .collect(Collectors.groupingBy(acl -> Names.ofPrincipal(acl.principal())))
        .forEach((name, acls) ->
            users.computeIfAbsent(name, _ -> new LinkedHashMap<>()).put("acls", aclItems(acls)));
    for (Quotas each : quotas) {
      if (each.entity().size() == 1) {
        userOf(each)
            .ifPresent(name ->
                users
                    .computeIfAbsent(name, _ -> new LinkedHashMap<>())
                    .put("quotas", each.quotas()));
      }
    }
    users.keySet().removeIf(name -> !isSelected(name));
    return users;
  }

  private static String keyOfUser(String user) {
    return Names.ofPrincipal(Names.principalOfUser(user));
  }

  private static Optional<String> userOf(Quotas quotas) {
    return Optional.ofNullable(quotas.entity().get(ClientQuotaEntity.USER)).map(Export::keyOfUser);
  }

  /** Makes one item of the ACLs that differ only in their operation. */
  private static List<Map<String, Object>> aclItems(List<Acl> acls) {
    Map<String, List<Acl>> alike = new TreeMap<>();
    for (Acl acl : acls) {
      String key =
          "%s\0%s\0%s\0%s"
              .formatted(acl.resource(), acl.patternType(), acl.permission(), acl.host());
      alike.computeIfAbsent(key, _ -> new ArrayList<>()).add(acl);
    }
    List<Map<String, Object>> items = new ArrayList<>();
    for (List<Acl> group : alike.values()) {
      Acl first = group.getFirst();
      Map<String, Object> item = new LinkedHashMap<>();
      item.put(first.permission(), group.stream().map(Acl::operation).toList());
      item.put(
          Acl.text(first.resourceType()),
          first.resourceType() == ResourceType.CLUSTER ? true : first.resourceName());
      if (first.patternType() == PatternType.PREFIXED) {
        item.put("prefixed", true);
      }
      if (!first.host().equals("*")) {
        item.put("host", first.host());
      }
      items.add(item);
    }
    return items;
  }

  private List<Map<String, Object>> otherQuotas(List<Quotas> quotas) {
    List<Map<String, Object>> items = new ArrayList<>();
    for (Quotas each : quotas) {
      Optional<String> user = userOf(each);
      if (user.map(name -> each.entity().size() > 1 && isSelected(name))
          .orElse(prefixes.isEmpty())) {
        Map<String, Object> item = new LinkedHashMap<>();
        each.entity()
            .forEach((type, name) ->
                item.put(name == null ? "default-" + type : type, name == null ? true : name));
        item.put("limits", each.quotas());
        items.add(item);
      }
    }
    return items;
  }

  private Map<String, Object> schemas() {
    Subjects registry = new Subjects(reports);
    Map<String, SubjectVersion> latest = new TreeMap<>();
    for (String name : registry.namesIfAny().orElse(List.of())) {
      if (isSelected(name)) {
        registry.latest(name).ifPresent(version -> latest.put(name, version));
      }
    }
    Map<String, Object> subjects = new TreeMap<>();
    latest.forEach((name, version) -> {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("compatibility", registry.compatibilityLevel(Optional.of(name)));
      fields.put("type", Acl.text(version.type()));
      putUnlessEmpty(
          fields,
          "references",
          version.references().stream().map(it -> referenceItem(it, latest)).toList());
      fields.put("schema", version.text().indented().stripTrailing() + "\n");
      subjects.put(name, fields);
    });
    warnOf(
        latest.entrySet().stream()
            .filter(each -> !each.getValue().contract().parts().isEmpty())
            .map(Map.Entry::getKey)
            .toList(),
        "The file does not have the metadata and rules of these subjects");
    return subjects;
  }

  /** Leaves out the version that the file declares, because another registry numbers it anew. */
  private static Map<String, Object> referenceItem(
      SchemaText.Reference reference, Map<String, SubjectVersion> exported) {
    Map<String, Object> item = new LinkedHashMap<>();
    item.put("name", reference.name());
    item.put("subject", reference.subject());
    SubjectVersion target = exported.get(reference.subject());
    if (target == null || target.version() != reference.version()) {
      item.put("version", reference.version());
    }
    return item;
  }
}
