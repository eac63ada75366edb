package io.barnabas.admin.declared;

import io.barnabas.admin.VisibleText;
import io.barnabas.admin.config.Quotas;
import io.barnabas.admin.declared.Declaration.ClusterId;
import io.barnabas.admin.declared.Declaration.Quota;
import io.barnabas.admin.declared.Declaration.Reference;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.Subject;
import io.barnabas.admin.declared.Declaration.Text;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.Principals;
import io.barnabas.admin.units.SettingUnits;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.metadata.security.HostPatterns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Turns the tree of one file into a declaration, and finds the mistakes that need no cluster. */
final class DeclarationParser {
  private static final int MAX_SCHEMA_CHARACTERS = 32 << 20;
  private static final List<String> RESOURCES =
      List.of("topic", "group", "transactional-id", "cluster", "user", "delegation-token");
  private static final List<String> ENTITY_TYPES =
      List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

  private final Value root;
  private final Inputs inputs;
  private final Optional<Ownership> limit;
  private final Map<String, Value> principals = new HashMap<>();
  private final Map<ClientQuotaEntity, Quota> quotas = new LinkedHashMap<>();
  private final Grants grants = new Grants();
  private Ownership scope = Ownership.EVERYTHING;
  private long schemaCharacters;

  /**
   * Prepares to parse a file.
   *
   * @param limit the most that the file may own, and what it owns without the key owns
   */
  DeclarationParser(Value root, Inputs inputs, Optional<Ownership> limit) {
    this.root = root;
    this.inputs = inputs;
    this.limit = limit;
  }

  Declaration parse() {
    Optional<Value> version = root.get("version");
    if (version.isPresent() && !version.get().text().equals("1")) {
      throw version.get().error("This release reads only version 1.");
    }
    root.allowKeys(List.of("version", "cluster", "owns", "topics", "users", "quotas", "schemas"));
    Optional<Ownership> owns = root.get("owns").map(this::parseOwnership).or(() -> limit);
    scope = owns.orElse(Ownership.EVERYTHING);
    List<Topic> topics = parseSection(Section.TOPICS, this::parseTopic);
    List<User> users =
        parseSection(Section.USERS, this::parseUser).stream().flatMap(Optional::stream).toList();
    root.itemsOf("quotas").forEach(item -> parseQuota(item, owns.isPresent()));
    List<Subject> subjects = parseSection(Section.SCHEMAS, this::parseSubject);
    if (topics.isEmpty() && principals.isEmpty() && quotas.isEmpty() && subjects.isEmpty()) {
      throw root.error(
          "The file declares no topic, user, quota or schema. Check that it was written in full.");
    }
    return new Declaration(
        List.of(root),
        root.get("cluster").map(it -> new ClusterId(it, it.nonEmptyText())).stream().toList(),
        owns.orElse(Ownership.NOTHING),
        Stream.of(Section.values())
            .filter(section -> owns.isEmpty() && root.get(section.key()).isPresent())
            .collect(Collectors.toSet()),
        topics,
        users,
        grants,
        List.copyOf(quotas.values()),
        subjects);
  }

  private Ownership parseOwnership(Value value) {
    Ownership owns = Ownership.parse(value);
    value.refuse(
        limit
            .flatMap(most -> owns.firstPart(most, false))
            .map("The option --owns does not include %s."::formatted));
    return owns;
  }

  private <T> List<T> parseSection(Section section, BiFunction<String, Value, T> parser) {
    List<T> all = new ArrayList<>();
    root.entriesOf(section.key())
        .forEach((name, value) -> {
          if (name.isEmpty()) {
            throw value.error("The name is missing.");
          }
          all.add(parser.apply(name, value));
        });
    return all;
  }

  private void requireOwned(Section section, String name, Value value) {
    if (!scope.has(section, name)) {
      throw value.error(
          "This name begins with none of the prefixes in %s.%s"
              .formatted(
                  originOfScope(section.key()),
                  section == Section.USERS ? " Another team's user can have only acls." : ""));
    }
  }

  private String originOfScope(String kind) {
    return root.get("owns").isPresent() ? "owns > " + kind : "the option --owns";
  }

  /** Checks the keys of a named object, and returns whether it is marked as absent. */
  private static boolean checkKeysAndAbsence(Value value, String... keys) {
    value.allowKeys(Stream.concat(Stream.of(keys), Stream.of("absent")).toList());
    if (value.isTrue("absent") && value.entries().size() > 1) {
      throw value.require("absent").error("What is absent can have no other keys. Remove them.");
    }
    return value.isTrue("absent");
  }

  private Topic parseTopic(String name, Value value) {
    requireOwned(Section.TOPICS, name, value);
    value.locateFailure(() -> {
      org.apache.kafka.common.internals.Topic.validate(name);
      return name;
    });
    if (Names.isInternalTopic(name)) {
      throw value.error("This topic is internal, so a file cannot declare it.");
    }
    boolean isAbsent =
        checkKeysAndAbsence(value, "partitions", "replicas", "config", "readers", "writers");
    value.get("readers").ifPresent(list -> parseRole(name, AclOperation.READ, list));
    value.get("writers").ifPresent(list -> parseRole(name, AclOperation.WRITE, list));
    Map<String, String> settings = new TreeMap<>();
    value
        .entriesOf("config")
        .forEach((key, setting) -> {
          if (Names.isThrottle(key)) {
            throw setting.error("Moves of replicas set this themselves. Use --throttle.");
          }
          String text = setting.items().stream().map(Value::text).collect(Collectors.joining(","));
          var _ = setting.locateFailure(() -> SettingUnits.parse(key, text));
          settings.put(key, text);
        });
    return new Topic(
        value,
        name,
        isAbsent,
        value.get("partitions").map(it -> it.positiveNumber(Integer.MAX_VALUE)),
        value.get("replicas").map(it -> it.positiveNumber(Short.MAX_VALUE)),
        settings);
  }

  private void parseRole(String name, AclOperation operation, Value list) {
    ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL);
    grants.addList(topic, operation);
    for (Value item : list.itemsUnlessNull()) {
      String typed = item.nonEmptyText();
      String principal = item.locateFailure(() -> Principals.parse(typed));
      grants.add(
          new AclBinding(
              topic, new AccessControlEntry(principal, "*", operation, AclPermissionType.ALLOW)),
          item);
    }
  }

  /** Returns empty for a user that the file does not own, and only gives access to. */
  private Optional<User> parseUser(String name, Value value) {
    boolean isAbsent = checkKeysAndAbsence(value, "password", "acls", "quotas");
    // A name that no client can have must still be deletable.
    String principal =
        isAbsent ? Acl.principalOf(name) : value.locateFailure(() -> Principals.parse(name));
    Value first = principals.putIfAbsent(principal, value);
    if (first != null) {
      throw value.error("This user is already in line %s.".formatted(first.line()));
    }
    grants.addList(principal, scope::covers);
    for (Value item : value.itemsOf("acls")) {
      parseAcls(principal, item).forEach(acl -> grants.add(acl, item));
    }
    String key = Names.ofPrincipal(principal);
    if (!scope.has(Section.USERS, key) && value.entries().keySet().equals(Set.of("acls"))) {
      return Optional.empty();
    }
    requireOwned(Section.USERS, key, value);
    Optional<String> user = Names.userOf(principal);
    if (user.isPresent()) {
      addQuota(
          value.childOrSelf("quotas"),
          new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user.get())),
          value.entriesOf("quotas"));
    } else if (value.get("password").isPresent() || value.get("quotas").isPresent()) {
      throw value.error("Only principals of the type User have passwords and quotas.");
    }
    return Optional.of(
        new User(value, principal, isAbsent, value.get("password").map(this::parsePassword)));
  }

  /** The error does not name an unknown key, because that may be the password itself. */
  private Supplier<String> parsePassword(Value value) {
    Optional<Value> variable = value.get("env");
    Optional<Value> origin = variable.or(() -> value.get("file"));
    if (origin.isEmpty() || value.entries().size() > 1) {
      throw value.error("A file holds no passwords. Write {env: VARIABLE} or {file: PATH}.");
    }
    String name = origin.get().nonEmptyText();
    return () -> variable.isPresent() ? inputs.variable(name) : inputs.passwordInFile(name);
  }

  private List<AclBinding> parseAcls(String principal, Value item) {
    item.allowKeys(
        Stream.of(List.of("allow", "deny"), RESOURCES, List.of("prefixed", "host"))
            .flatMap(List::stream)
            .toList());
    String permission = item.onlyKeyOf(List.of("allow", "deny"));
    ResourcePattern resource = parseResource(item);
    String host = item.get("host").map(Value::nonEmptyText).orElse("*");
    item.childOrSelf("host")
        .locateFailure(() -> {
          HostPatterns.validate(host);
          return host;
        });
    List<AclBinding> acls = new ArrayList<>();
    for (Value word : item.require(permission).items()) {
      String text = word.nonEmptyText();
      AclOperation operation = word.locateFailure(() -> Acl.parseOperation(text));
      AclPermissionType type = AclPermissionType.fromString(permission);
      acls.add(new AclBinding(resource, new AccessControlEntry(principal, host, operation, type)));
    }
    if (acls.isEmpty()) {
      throw item.require(permission).error("Name at least one operation, such as read.");
    }
    return acls;
  }

  private ResourcePattern parseResource(Value item) {
    String key = item.onlyKeyOf(RESOURCES);
    ResourceType type = ResourceType.fromString(key.replace('-', '_'));
    if (type == ResourceType.CLUSTER && !item.isTrue(key)) {
      throw item.require(key).error("Write cluster: true.");
    }
    Value named = item.require(key);
    String name = type == ResourceType.CLUSTER ? Resource.CLUSTER_NAME : named.nonEmptyText();
    named.refuse(VisibleText.defect("name", name));
    ResourcePattern pattern =
        new ResourcePattern(
            type, name, item.isTrue("prefixed") ? PatternType.PREFIXED : PatternType.LITERAL);
    if (!scope.covers(pattern)) {
      throw named.error(
          "This resource is not in %s. Only the file that owns it can grant access to it."
              .formatted(originOfScope(Ownership.kindOf(pattern))));
    }
    return pattern;
  }

  private void parseQuota(Value item, boolean isLimited) {
    item.allowKeys(
        Stream.concat(
                ENTITY_TYPES.stream().flatMap(type -> Stream.of(type, "default-" + type)),
                Stream.of("limits"))
            .toList());
    Map<String, @Nullable String> entity = new HashMap<>();
    for (String type : ENTITY_TYPES) {
      if (item.isTrue("default-" + type)) {
        item.onlyKeyOf(List.of(type, "default-" + type));
        entity.put(type, null);
      }
      item.get(type).ifPresent(name -> entity.put(type, name.nonEmptyText()));
    }
    if (entity.isEmpty()) {
      throw item.error("Name a user, a client-id or an ip, or the default of one of these.");
    }
    if (isLimited) {
      Value user =
          item.get(ClientQuotaEntity.USER)
              .orElseThrow(() -> item.error("A file with owns has only quotas of its own users."));
      requireOwned(Section.USERS, Names.ofUser(user.text()), user);
    }
    Value owner =
        principals.get(Names.principalOfUser(item.get("user").map(Value::text).orElse("")));
    if (owner != null && owner.isTrue("absent")) {
      throw item.error("Line %s marks this user as absent.".formatted(owner.line()));
    }
    addQuota(item, new ClientQuotaEntity(entity), item.require("limits").entries());
  }

  private void addQuota(Value place, ClientQuotaEntity entity, Map<String, Value> written) {
    if (!written.isEmpty()) {
      place.refuse(Quotas.defect(entity));
    }
    Map<String, Double> limits = new TreeMap<>();
    written.forEach((name, value) -> {
      String text = value.nonEmptyText();
      limits.put(name, value.locateFailure(() -> Quotas.parse(name, text)));
    });
    Quota first = quotas.putIfAbsent(entity, new Quota(place, entity, limits));
    if (first != null) {
      throw place.error("Line %s already declares these quotas.".formatted(first.place().line()));
    }
  }

  private Subject parseSubject(String name, Value value) {
    requireOwned(Section.SCHEMAS, name, value);
    boolean isAbsent =
        checkKeysAndAbsence(
            value, "file", "schema", "type", "references", "compatibility", "earlier");
    if (!isAbsent) {
      value.refuse(VisibleText.defect("subject", name));
    }
    Optional<String> level = value.get("compatibility").map(DeclarationParser::parseLevel);
    SortedMap<Integer, Text> earlier = new TreeMap<>();
    if (isAbsent || (level.isPresent() && value.entries().size() == 1)) {
      return new Subject(value, name, isAbsent, level, Optional.empty(), earlier);
    }
    for (Value item : value.itemsOf("earlier")) {
      item.allowKeys(List.of("version", "file", "schema", "type", "references"));
      Value number = item.require("version");
      if (earlier.put(number.positiveNumber(Integer.MAX_VALUE), parseText(item)) != null) {
        throw number.error("The list has this version twice.");
      } else if (level.isEmpty()) {
        throw value.error("A subject with earlier versions needs the key compatibility.");
      }
    }
    return new Subject(value, name, false, level, Optional.of(parseText(value)), earlier);
  }

  private Text parseText(Value value) {
    String key = value.onlyKeyOf(List.of("file", "schema"));
    Value origin = value.require(key);
    String given = origin.nonEmptyText();
    String text =
        key.equals("file") ? origin.locateFailure(() -> inputs.schemaInFile(given)) : given;
    schemaCharacters += text.length();
    if (schemaCharacters > MAX_SCHEMA_CHARACTERS) {
      throw origin.error(
          "The schemas have more than %s characters together. Split the file."
              .formatted(MAX_SCHEMA_CHARACTERS));
    }
    Optional<SchemaType> type =
        value
            .get("type")
            .map(DeclarationParser::parseType)
            .or(() -> key.equals("file") ? SchemaText.typeOfFile(given) : Optional.empty());
    List<Reference> references =
        value.itemsOf("references").stream().map(DeclarationParser::parseReference).toList();
    return new Text(text, type, references);
  }

  private static String parseLevel(Value value) {
    String level = value.text().toUpperCase(Locale.ROOT);
    if (!level.matches("NONE|(BACKWARD|FORWARD|FULL)(_TRANSITIVE)?")) {
      throw value.error(
          "Write NONE, BACKWARD, FORWARD or FULL; the last three also with _TRANSITIVE.");
    }
    return level;
  }

  private static SchemaType parseType(Value value) {
    return Stream.of(SchemaType.values())
        .filter(type -> type.name().equalsIgnoreCase(value.text()))
        .findFirst()
        .orElseThrow(() -> value.error("Write avro, protobuf or json."));
  }

  private static Reference parseReference(Value item) {
    item.allowKeys(List.of("name", "subject", "version"));
    return new Reference(
        item,
        item.require("name").nonEmptyText(),
        item.require("subject").nonEmptyText(),
        item.get("version").map(it -> it.positiveNumber(Integer.MAX_VALUE)));
  }
}
