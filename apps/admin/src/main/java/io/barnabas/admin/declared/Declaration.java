package io.barnabas.admin.declared;

import io.barnabas.admin.AdminException;
import io.barnabas.formats.schema.SchemaType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * What a file says that a cluster should have. Each part keeps its place in the file, for errors
 * that only the cluster can find.
 *
 * @param clusterId the only cluster to which the file may be applied
 * @param owned for each section that the file has or owns, the prefixes of the names that it may
 *     change
 * @param quotas those of the users, and those of the section quotas
 */
public record Declaration(
    Value place,
    Optional<String> clusterId,
    Map<Section, List<String>> owned,
    List<Topic> topics,
    List<User> users,
    List<Quota> quotas,
    List<Subject> subjects) {

  public static final int MAX_BYTES = 8 << 20;

  /** The kinds of objects that have names. */
  public enum Section {
    TOPICS,
    USERS,
    SCHEMAS;

    public String key() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A topic. An empty number stands for the cluster's default, or for what the topic has.
   *
   * @param settings all of the topic's own settings, as they are written
   */
  public record Topic(
      Value place,
      String name,
      boolean isAbsent,
      Optional<Integer> partitions,
      Optional<Integer> replicas,
      Map<String, String> settings) {}

  /**
   * A principal with all of its ACLs.
   *
   * @param password reads the password, which is done only if it must be set
   */
  public record User(
      Value place,
      String principal,
      boolean isAbsent,
      Optional<Supplier<String>> password,
      Map<AclBinding, Value> acls) {

    /** The name for SCRAM and quotas. Principals of other types than User have none. */
    public Optional<String> userName() {
      return Names.userOf(principal);
    }

    public String name() {
      return Names.ofPrincipal(principal);
    }
  }

  /** All quotas of one entity, by name. */
  public record Quota(Value place, ClientQuotaEntity entity, Map<String, Double> limits) {}

  /** A subject of the schema registry. What is empty stays as the registry has it. */
  public record Subject(
      Value place,
      String name,
      boolean isAbsent,
      Optional<String> compatibility,
      Optional<String> schema,
      Optional<SchemaType> type,
      List<Reference> references) {}

  /**
   * A reference to another subject.
   *
   * @param version empty for the schema that the file declares, or else the latest
   */
  public record Reference(Value place, String name, String subject, Optional<Integer> version) {}

  /**
   * Parses a file, and reads the schema files that it names.
   *
   * @param source the file's name in errors
   * @throws AdminException with the line and the key of the first mistake
   */
  public static Declaration parse(String source, byte[] yaml, Inputs inputs) {
    return new DeclarationParser(YamlReader.read(source, yaml), inputs).parse();
  }

  /** Whether the file is responsible for the object with this name. */
  public boolean owns(Section section, String name) {
    return owned.getOrDefault(section, List.of()).stream().anyMatch(name::startsWith);
  }
}
