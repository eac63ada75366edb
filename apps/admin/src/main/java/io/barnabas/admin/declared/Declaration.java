package io.barnabas.admin.declared;

import io.barnabas.admin.AdminException;
import io.barnabas.formats.schema.SchemaType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * What one or more files say that a cluster should have. Each part keeps its place in its file, for
 * errors that only the cluster can find.
 *
 * @param clusterIds name the only cluster to which the files may be applied
 * @param owns the part of the cluster in which anything undeclared is drift
 * @param unlimited the sections of the files that nothing limits to prefixes
 * @param users without those that only get ACLs from a file that does not own them
 * @param quotas those of the users, and those of the section quotas
 */
public record Declaration(
    List<Value> files,
    List<ClusterId> clusterIds,
    Ownership owns,
    Set<Section> unlimited,
    List<Topic> topics,
    List<User> users,
    Grants grants,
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

  public record ClusterId(Value place, String id) {}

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
   * A principal.
   *
   * @param password reads the password, which is done only to set it or to compare it
   */
  public record User(
      Value place, String principal, boolean isAbsent, Optional<Supplier<String>> password) {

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

  /**
   * A subject of the schema registry. What is empty stays as the registry has it.
   *
   * @param earlier versions before the schema, by the numbers that the file's references use
   */
  public record Subject(
      Value place,
      String name,
      boolean isAbsent,
      Optional<String> compatibility,
      Optional<Text> text,
      SortedMap<Integer, Text> earlier) {}

  /** One version of a subject. */
  public record Text(String schema, Optional<SchemaType> type, List<Reference> references) {}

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
    return new FileSet(List.of()).add(source, yaml, inputs).combine();
  }

  /** Whether the objects of a section are compared with the cluster. */
  public boolean has(Section section) {
    return unlimited.contains(section) || owns.hasAny(section);
  }

  /** The place of a key in the first file that has it, or else the beginning of the first file. */
  public Value placeOf(String key) {
    return files.stream().flatMap(it -> it.get(key).stream()).findFirst().orElse(files.getFirst());
  }
}
