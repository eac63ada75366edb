package io.barnabas.admin.apply;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.UserNames;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.Quotas;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.declared.Ownership;
import io.barnabas.admin.declared.YamlWriter;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AclRules;
import io.barnabas.admin.security.Acls;
import io.barnabas.admin.security.Users;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.SettingUnits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Describes a cluster as a declaration. Applying it changes nothing in that cluster, and makes an
 * empty one equal, except for the {@link #omissions}.
 */
public final class Export {
  private static final String HEADER =
      "# An export never has records, offsets, passwords, tokens, or the placement of"
          + " partitions.\n";

  private final Admin admin;
  private final List<String> prefixes;
  private final Batches batches;
  private final Omissions omissions = new Omissions();
  private final Map<String, Object> document = new LinkedHashMap<>();

  private Export(Admin admin, List<String> prefixes, Consumer<String> progress) {
    this.admin = admin;
    this.prefixes = prefixes;
    batches = new Batches(progress);
  }

  /**
   * Reads these sections of a cluster. All quotas are exported with the users.
   *
   * @param prefixes select the objects by name, and become the file's {@code owns}; empty for all
   * @param progress receives a line every few seconds while a large cluster is read
   */
  public static Export of(
      Admin admin,
      Reports reports,
      List<String> prefixes,
      Set<Section> sections,
      Consumer<String> progress) {
    Export export = new Export(admin, prefixes, progress);
    export.read(reports.patient(), sections.stream().sorted().toList());
    return export;
  }

  public String yaml() {
    return HEADER + YamlWriter.write(withUnits(document));
  }

  /** The same declaration as maps, lists and values. Its quantities are plain numbers. */
  public Map<String, Object> document() {
    return document;
  }

  /** A sentence for each kind of thing that the cluster has and the file leaves out. */
  public List<String> omissions() {
    return omissions.sentences();
  }

  private void read(Reports reports, List<Section> sections) {
    document.put("version", 1);
    document.put("cluster", Blocking.await(admin.describeCluster().clusterId()));
    Optional<Ownership> owns =
        Optional.of(Ownership.of(sections, prefixes)).filter(_ -> !prefixes.isEmpty());
    owns.ifPresent(it -> document.put("owns", it.prefixes()));
    if (sections.contains(Section.TOPICS)) {
      putUnlessEmpty(document, "topics", topics());
    }
    Map<String, Map<String, Object>> users = new TreeMap<>();
    boolean hasUsers = sections.contains(Section.USERS);
    // A file that owns topics also owns the ACLs on them.
    if (hasUsers || owns.filter(Ownership::hasAnyResource).isPresent()) {
      addAcls(users, owns);
    }
    List<Quotas> quotas = hasUsers ? quotas() : List.of();
    if (hasUsers) {
      addUsers(users, quotas);
    }
    putUnlessEmpty(document, "users", users);
    putUnlessEmpty(document, "quotas", otherQuotas(quotas));
    if (sections.contains(Section.SCHEMAS)) {
      SchemaExport schemas = new SchemaExport(new Subjects(reports), omissions, batches);
      putUnlessEmpty(document, "schemas", schemas.section(this::isSelected));
    }
    if (Stream.of("topics", "users", "quotas", "schemas").noneMatch(document::containsKey)) {
      omissions.add(
          "There is nothing to export. 'barnabas apply' refuses the file until you add a topic,"
              + " user, quota or schema, because it looks like a file that was truncated.");
    }
    if (prefixes.isEmpty() && sections.size() == Section.values().length) {
      omissions.addWhatTheFormatLacks(admin, reports);
    }
  }

  static void putUnlessEmpty(Map<String, Object> target, String key, Object value) {
    if (!value.equals(Map.of()) && !value.equals(List.of())) {
      target.put(key, value);
    }
  }

  private boolean isSelected(String name) {
    return prefixes.isEmpty() || prefixes.stream().anyMatch(name::startsWith);
  }

  private Map<String, Object> topics() {
    List<String> names =
        Topics.names(admin, false).stream()
            .filter(name -> isSelected(name) && !Names.isInternalTopic(name))
            .sorted()
            .toList();
    LiveTopics live = new LiveTopics(admin, names, batches);
    Map<String, Object> topics = new TreeMap<>();
    for (TopicDescription topic : names.stream().flatMap(it -> live.find(it).stream()).toList()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("partitions", topic.partitions().size());
      SortedSet<Integer> counts = live.replicaCounts(topic);
      if (counts.size() == 1) {
        fields.put("replicas", counts.first());
      } else {
        omissions.add(
            "The key replicas is left out where the count is uneven or changing", topic.name());
      }
      putUnlessEmpty(fields, "config", live.ownSettings(topic.name()));
      topics.put(topic.name(), fields);
    }
    return topics;
  }

  /** Copies a part of the document, and gives its settings and quotas their units. */
  private static Map<String, Object> withUnits(Map<?, ?> part) {
    Map<String, Object> written = new LinkedHashMap<>();
    part.forEach((key, value) -> written.put(key.toString(), withUnits(key.toString(), value)));
    return written;
  }

  private static Object withUnits(String key, Object value) {
    return switch (value) {
      case Map<?, ?> part -> withUnits(part);
      case List<?> items -> items.stream().map(item -> withUnits("", item)).toList();
      case String _, Long _ -> SettingUnits.format(key, value.toString());
      default -> value;
    };
  }

  private void addAcls(Map<String, Map<String, Object>> users, Optional<Ownership> owns) {
    Collection<AclBinding> all = readAcls();
    AclRules rules = AclPlanner.rulesFor(admin, all);
    List<AclBinding> exported = new ArrayList<>();
    for (AclBinding acl : all.stream().sorted(Comparator.comparing(AclPlanner::nameOf)).toList()) {
      String name = AclPlanner.nameOf(acl);
      if (!owns.map(it -> it.covers(acl.pattern())).orElse(true)) {
        if (owns.orElseThrow().has(Section.USERS, name)) {
          omissions.add("The file lacks these ACLs, whose resources it does not own", textOf(acl));
        }
      } else if (AclPlanner.defectOf(acl, rules).isPresent()) {
        omissions.add(Omissions.DEFECTIVE, textOf(acl));
      } else {
        exported.add(acl);
      }
    }
    Acls.sorted(exported).stream()
        .collect(Collectors.groupingBy(acl -> Names.ofPrincipal(acl.principal())))
        .forEach((name, acls) -> fieldsOf(users, name).put("acls", aclItems(acls)));
  }

  private Collection<AclBinding> readAcls() {
    try {
      return Acls.allIfListed(admin, cause -> omissions.add("The file has no ACLs. " + cause));
    } catch (ClusterAuthorizationException _) {
      omissions.add("The file has no ACLs. For them, you need describe on the cluster.");
      return List.of();
    }
  }

  private static String textOf(AclBinding acl) {
    return "%s for %s"
        .formatted(AclPlanner.describe(acl), VisibleText.show(AclPlanner.nameOf(acl)));
  }

  private static Map<String, Object> fieldsOf(Map<String, Map<String, Object>> users, String name) {
    return users.computeIfAbsent(name, _ -> new LinkedHashMap<>());
  }

  private void addUsers(Map<String, Map<String, Object>> users, List<Quotas> quotas) {
    for (Users.User user : Users.list(admin)) {
      String name = Names.ofUser(user.user());
      if (!isSelected(name)) {
        continue;
      }
      if (UserNames.defect(user.user()).isPresent()) {
        omissions.add(Omissions.DEFECTIVE, "the user " + VisibleText.show(user.user()));
      } else {
        fieldsOf(users, name);
        omissions.add("Passwords cannot be read, so the file has none for these users", name);
      }
    }
    for (Quotas each : quotas) {
      userOf(each)
          .filter(_ -> each.entity().size() == 1)
          .ifPresent(name -> fieldsOf(users, name).put("quotas", each.quotas()));
    }
  }

  /** The selected quotas that a file can have. */
  private List<Quotas> quotas() {
    List<Quotas> exported = new ArrayList<>();
    for (Quotas each : Quotas.list(admin)) {
      if (!userOf(each).map(this::isSelected).orElse(prefixes.isEmpty())) {
        continue;
      }
      if (Quotas.defect(new ClientQuotaEntity(each.entity())).isPresent()) {
        omissions.add(Omissions.DEFECTIVE, "the quotas of " + Quotas.text(each.entity()));
      } else {
        exported.add(each);
      }
    }
    return exported;
  }

  private static Optional<String> userOf(Quotas quotas) {
    return Names.userOf(new ClientQuotaEntity(quotas.entity()));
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

  private static List<Map<String, Object>> otherQuotas(List<Quotas> quotas) {
    List<Map<String, Object>> items = new ArrayList<>();
    for (Quotas each : quotas) {
      if (userOf(each).isEmpty() || each.entity().size() > 1) {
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
}
