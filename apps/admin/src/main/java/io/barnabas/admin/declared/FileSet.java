package io.barnabas.admin.declared;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.declared.Declaration.Quota;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.Subject;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.declared.Declaration.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourcePattern;

/** Combines files into one declaration, and checks that each object belongs to only one of them. */
public final class FileSet {
  private final Optional<Ownership> limit;
  private final List<Declaration> files = new ArrayList<>();

  /** The files that have the key owns. */
  private final List<Declaration> owners = new ArrayList<>();

  /**
   * Begins an empty set.
   *
   * @param prefixes what the files own together, whatever they say; empty to leave that to them
   */
  public FileSet(List<String> prefixes) {
    limit = prefixes.isEmpty() ? Optional.empty() : Optional.of(Ownership.ofPrefixes(prefixes));
  }

  /**
   * Parses a file, and reads the schema files that it names.
   *
   * @param source the file's name in errors
   * @throws AdminException with the line and the key of the first mistake
   */
  public FileSet add(String source, byte[] yaml, Inputs inputs) {
    Value root = YamlReader.read(source, yaml);
    Declaration file = new DeclarationParser(root, inputs, limit).parse();
    files.add(file);
    if (root.get("owns").isPresent()) {
      owners.forEach(other -> refuseOverlap(file, other));
      owners.add(file);
    }
    return this;
  }

  private static void refuseOverlap(Declaration file, Declaration other) {
    Optional<String> shared =
        file.owns()
            .firstPart(other.owns(), true)
            .or(() -> other.owns().firstPart(file.owns(), true));
    if (shared.isPresent()) {
      throw file.placeOf("owns")
          .error(
              "%s owns %s too. Give the files prefixes that do not overlap."
                  .formatted(other.placeOf("owns").position(), shared.get()));
    }
  }

  /**
   * Returns what all files declare.
   *
   * @throws AdminException if two files declare one object, or one declares what another owns
   */
  public Declaration combine() {
    Grants grants = new Grants();
    for (Declaration file : files) {
      file.grants().acls().forEach((acl, place) -> refuseForeignAcl(file, place, acl.pattern()));
      grants.addAll(
          file.grants(), pattern -> otherOwner(file, pattern, Ownership::isAffectedBy).isEmpty());
    }
    return new Declaration(
        files.stream().flatMap(it -> it.files().stream()).toList(),
        files.stream().flatMap(it -> it.clusterIds().stream()).toList(),
        files.stream()
            .map(Declaration::owns)
            .reduce(limit.orElse(Ownership.NOTHING), Ownership::plus),
        files.stream().flatMap(it -> it.unlimited().stream()).collect(Collectors.toSet()),
        all(Declaration::topics, Topic::place, Topic::name, named(Section.TOPICS)),
        all(Declaration::users, User::place, User::name, named(Section.USERS)),
        grants,
        all(Declaration::quotas, Quota::place, Quota::entity, FileSet::hasUserOf),
        all(Declaration::subjects, Subject::place, Subject::name, named(Section.SCHEMAS)));
  }

  private static BiPredicate<Ownership, String> named(Section section) {
    return (owns, name) -> owns.has(section, name);
  }

  private static boolean hasUserOf(Ownership owns, ClientQuotaEntity entity) {
    return Names.userOf(entity).filter(name -> owns.has(Section.USERS, name)).isPresent();
  }

  /** Returns the objects of one kind from all files. */
  private <T, K> List<T> all(
      Function<Declaration, List<T>> objects,
      Function<T, Value> placeOf,
      Function<T, K> keyOf,
      BiPredicate<Ownership, K> isOwned) {
    Map<K, Value> seen = new HashMap<>();
    List<T> all = new ArrayList<>();
    for (Declaration file : files) {
      for (T object : objects.apply(file)) {
        Value place = placeOf.apply(object);
        K key = keyOf.apply(object);
        refuseForeign(file, place, key, isOwned);
        Value first = seen.putIfAbsent(key, place);
        if (first != null) {
          throw place.error("%s declares this too. Remove one.".formatted(first.position()));
        }
        all.add(object);
      }
    }
    return all;
  }

  private void refuseForeignAcl(Declaration file, Value place, ResourcePattern pattern) {
    refuseForeign(file, place, pattern, Ownership::covers);
    String remedy =
        Ownership.isOnCluster(pattern)
            ? "Declare it in a file that has cluster: true in owns."
            : "Narrow it, and let each owner grant access to its own names.";
    place.refuse(
        otherOwner(file, pattern, Ownership::isAffectedBy)
            .map(owner -> "This ACL also affects what %s owns. %s".formatted(owner, remedy)));
  }

  private <K> void refuseForeign(
      Declaration file, Value place, K key, BiPredicate<Ownership, K> isOwned) {
    place.refuse(
        otherOwner(file, key, isOwned).map("%s owns this. Declare it in that file."::formatted));
  }

  /** Returns the position of the first owns in another file that passes the test for this key. */
  private <K> Optional<String> otherOwner(Declaration file, K key, BiPredicate<Ownership, K> test) {
    if (file.files().getFirst().get("owns").isPresent()) {
      // The parser has kept this file to its own prefixes, which overlap no others.
      return Optional.empty();
    }
    return owners.stream()
        .filter(owner -> test.test(owner.owns(), key))
        .findFirst()
        .map(owner -> owner.placeOf("owns").position());
  }
}
