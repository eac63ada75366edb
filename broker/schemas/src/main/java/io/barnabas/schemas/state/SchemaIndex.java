package io.barnabas.schemas.state;

import io.barnabas.world.heap.HeapShare;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable index of all schema versions by subject, ID, hash and reference.
 *
 * @param versions ordered by subject and version
 * @param hashes the GUIDs and the {@link SchemaContent#hash} of each ID; usually they are equal
 * @param referrers for each version, the versions that refer to it
 * @param heapBytes an upper estimate of the heap used
 */
public record SchemaIndex(
    PSortedMap<VersionKey, SchemaVersion> versions,
    PSortedMap<SchemaId, Identified> ids,
    PSortedSet<Hashed> hashes,
    PSortedMap<VersionKey, PSortedSet<VersionKey>> referrers,
    long heapBytes) {

  static final SchemaIndex EMPTY =
      new SchemaIndex(TreePMap.empty(), TreePMap.empty(), TreePSet.empty(), TreePMap.empty(), 0);

  /**
   * The estimated heap overhead of one version, without its strings. The following constants do the
   * same for an ID, a GUID and a reference.
   */
  private static final int VERSION_BYTES = 240;

  private static final int ID_BYTES = 380;
  private static final int OTHER_GUID_BYTES = 120;
  private static final int REFERENCE_BYTES = 220;

  /**
   * A schema ID with its content and the versions that use it. The first record with an ID defines
   * its content, whatever later records say.
   *
   * @param otherGuids further GUIDs that Confluent's registry or an earlier release has given the
   *     schema
   * @param usedBy the versions that have this ID; never empty
   */
  public record Identified(
      SchemaId id,
      UUID guid,
      List<UUID> otherGuids,
      SchemaContent content,
      PSortedSet<VersionKey> usedBy) {

    private static Identified of(SchemaVersion first) {
      SchemaContent content = first.content();
      List<UUID> computed =
          content.hasContract()
              ? Stream.concat(
                      Stream.of(content.hash(), content.legacyHash()),
                      SchemaRecord.md5Of(first).stream())
                  .toList()
              : List.of();
      // Any other GUID was chosen because the computed ones belong to another schema.
      List<UUID> others =
          computed.contains(first.guid())
              ? computed.stream().filter(each -> !each.equals(first.guid())).distinct().toList()
              : List.of();
      return new Identified(first.schemaId(), first.guid(), others, content, TreePSet.empty());
    }

    private Identified with(PSortedSet<VersionKey> others) {
      return new Identified(id, guid, otherGuids, content, others);
    }

    /** The subject's newest version with this ID, even a soft-deleted one. */
    public Optional<VersionKey> versionIn(String subject) {
      return Optional.ofNullable(usedBy.floor(new VersionKey(subject, Integer.MAX_VALUE)))
          .filter(each -> each.subject().equals(subject));
    }

    /**
     * Returns whether the subject with this unqualified name, in this ID's context, has a version
     * with this ID.
     */
    public boolean isUsedBySubjectNamed(String name) {
      return versionIn(new Subject(id.context(), name).qualified()).isPresent();
    }

    private List<Hashed> hashed() {
      return Stream.concat(Stream.of(guid, content.hash()), otherGuids.stream())
          .map(each -> new Hashed(each, id))
          .toList();
    }
  }

  record Hashed(UUID hash, SchemaId id) implements Comparable<Hashed> {
    @Override
    public int compareTo(Hashed other) {
      int byHash = hash.compareTo(other.hash);
      return byHash != 0 ? byHash : id.compareTo(other.id);
    }
  }

  public Optional<SchemaVersion> version(VersionKey key) {
    return Optional.ofNullable(versions.get(key));
  }

  /** A subject's versions, the newest first. */
  public Stream<SchemaVersion> versionsNewestFirst(String subject, boolean withDeleted) {
    return Stream.iterate(
            versions.floorEntry(new VersionKey(subject, Integer.MAX_VALUE)),
            entry -> entry != null && entry.getKey().subject().equals(subject),
            entry -> versions.lowerEntry(entry.getKey()))
        .map(Map.Entry::getValue)
        .filter(each -> withDeleted || !each.isDeleted());
  }

  /** Whether the subject has a version, even a soft-deleted one. */
  public boolean hasSubject(String subject) {
    return versionsNewestFirst(subject, true).findAny().isPresent();
  }

  /** The versions of a context's subjects whose names have a prefix, in their order. */
  public Stream<SchemaVersion> withPrefix(Subject prefix, boolean withDeleted) {
    String start = prefix.qualified();
    return versions.tailMap(new VersionKey(start, 0)).values().stream()
        .takeWhile(each -> each.subject().startsWith(start))
        .filter(each -> each.context().equals(prefix.context()))
        .filter(each -> withDeleted || !each.isDeleted());
  }

  /**
   * Returns the versions of one subject, of all subjects in a context, or, for the global context,
   * of all subjects.
   */
  public Stream<SchemaVersion> versionsInScope(Subject scope, boolean withDeleted) {
    if (!scope.isWholeContext()) {
      return versionsNewestFirst(scope.qualified(), withDeleted);
    }
    return contexts()
        .map(context -> new Subject(context, ""))
        .filter(scope::covers)
        .flatMap(context -> withPrefix(context, withDeleted));
  }

  /** The default context, and then each other one that has a version. */
  public Stream<String> contexts() {
    // A semicolon sorts right after the colon that ends a context's name.
    Stream<String> others =
        Stream.iterate(
                versions.ceilingKey(new VersionKey(Subject.QUALIFIER, 0)),
                key -> key != null && key.subject().startsWith(Subject.QUALIFIER),
                key -> versions.ceilingKey(new VersionKey(":" + key.context() + ";", 0)))
            .map(VersionKey::context);
    return Stream.concat(Stream.of(Subject.DEFAULT_CONTEXT), others);
  }

  /** The versions of these keys, which must exist. */
  public Stream<SchemaVersion> all(Set<VersionKey> keys, boolean withDeleted) {
    return keys.stream()
        .map(key -> version(key).orElseThrow())
        .filter(each -> withDeleted || !each.isDeleted());
  }

  /** Returns the versions that directly refer to the target version. */
  public Stream<SchemaVersion> referringTo(VersionKey target, boolean withDeleted) {
    return all(referrers.getOrDefault(target, TreePSet.empty()), withDeleted);
  }

  /**
   * Returns whether any version of a subject that matches {@code wanted} refers to this version,
   * directly or indirectly.
   */
  public boolean isReferencedFrom(VersionKey part, Predicate<String> wanted) {
    Set<VersionKey> seen = new HashSet<>();
    Deque<VersionKey> open = new ArrayDeque<>(List.of(part));
    while (!open.isEmpty()) {
      for (VersionKey each : referrers.getOrDefault(open.remove(), TreePSet.empty())) {
        if (wanted.test(each.subject())) {
          return true;
        }
        if (seen.add(each)) {
          open.add(each);
        }
      }
    }
    return false;
  }

  public Optional<Identified> byId(SchemaId id) {
    return Optional.ofNullable(ids.get(id));
  }

  /** The schema with this number in each context that has one. The default context is first. */
  public Stream<Identified> byNumber(int number) {
    return Stream.iterate(
            ids.ceilingEntry(new SchemaId(number, "")),
            entry -> entry != null && entry.getKey().number() == number,
            entry -> ids.higherEntry(entry.getKey()))
        .map(Map.Entry::getValue);
  }

  /** Each ID that has the GUID. Contexts and imports can give one schema several IDs. */
  public List<Identified> byGuid(UUID guid) {
    List<Identified> found = withHash(guid).filter(each -> each.guid().equals(guid)).toList();
    return found.isEmpty()
        ? withHash(guid).filter(each -> each.otherGuids().contains(guid)).toList()
        : found;
  }

  /**
   * Returns the GUID that releases up to {@code barnabas.version} 3 compute for this ID, or empty
   * if they use the same GUID as this release.
   */
  public Optional<UUID> earlierGuid(SchemaId id) {
    return byId(id)
        .filter(schema -> !schema.otherGuids().isEmpty())
        .filter(schema -> all(schema.usedBy(), true).anyMatch(each -> !each.isGuidStored()))
        .map(schema -> schema.content().legacyHash());
  }

  public Optional<Identified> byContent(String context, SchemaContent content) {
    return withHash(content.hash())
        .filter(each -> each.id().context().equals(context) && each.content().isSameAs(content))
        .findFirst();
  }

  private Stream<Identified> withHash(UUID hash) {
    return Stream.iterate(
            hashes.ceiling(new Hashed(hash, new SchemaId(Integer.MIN_VALUE, ""))),
            each -> each != null && each.hash().equals(hash),
            hashes::higher)
        .map(each -> byId(each.id()).orElseThrow());
  }

  /**
   * Returns whether the version's ID already belongs to a different schema, with which consumers
   * would wrongly decode this version's records.
   */
  boolean hasOtherSchemaWithIdOf(SchemaVersion version) {
    return byId(version.schemaId())
        .filter(known -> !known.usedBy().minus(version.key()).isEmpty())
        .filter(known -> !known.content().decodesLike(version.content()))
        .isPresent();
  }

  SchemaIndex with(SchemaVersion added) {
    Optional<SchemaVersion> replaced = version(added.key());
    if (replaced
        .filter(old -> old.id() == added.id() && old.content().equals(added.content()))
        .isPresent()) {
      // The ID must not be forgotten in between, or a later record could give it another content.
      SchemaVersion stored = added.with(replaced.get().content());
      long bytes = heapBytes + bytesOf(stored) - bytesOf(replaced.get());
      return new SchemaIndex(versions.plus(stored.key(), stored), ids, hashes, referrers, bytes);
    }
    return without(added.key()).withNew(added);
  }

  private SchemaIndex withNew(SchemaVersion added) {
    Optional<Identified> known = byId(added.schemaId());
    Identified schema = known.orElseGet(() -> Identified.of(added));
    SchemaVersion stored =
        schema.content().equals(added.content()) ? added.with(schema.content()) : added;
    PSortedMap<VersionKey, PSortedSet<VersionKey>> referring = referrers;
    for (Reference each : stored.content().references()) {
      VersionKey target = each.target(stored.context());
      referring =
          referring.plus(
              target, referring.getOrDefault(target, TreePSet.empty()).plus(stored.key()));
    }
    return new SchemaIndex(
        versions.plus(stored.key(), stored),
        ids.plus(schema.id(), schema.with(schema.usedBy().plus(stored.key()))),
        known.isPresent() ? hashes : hashes.plusAll(schema.hashed()),
        referring,
        heapBytes + bytesOf(stored, schema) + (known.isPresent() ? 0 : bytesOf(schema)));
  }

  SchemaIndex without(VersionKey key) {
    SchemaVersion removed = versions.get(key);
    if (removed == null) {
      return this;
    }
    PSortedMap<VersionKey, PSortedSet<VersionKey>> referring = referrers;
    for (Reference each : removed.content().references()) {
      VersionKey target = each.target(key.context());
      PSortedSet<VersionKey> left = referring.getOrDefault(target, TreePSet.empty()).minus(key);
      referring = left.isEmpty() ? referring.minus(target) : referring.plus(target, left);
    }
    Identified schema = byId(removed.schemaId()).orElseThrow();
    boolean isLast = schema.usedBy().size() == 1;
    return new SchemaIndex(
        versions.minus(key),
        isLast
            ? ids.minus(schema.id())
            : ids.plus(schema.id(), schema.with(schema.usedBy().minus(key))),
        isLast ? hashes.minusAll(schema.hashed()) : hashes,
        referring,
        heapBytes - bytesOf(removed, schema) - (isLast ? bytesOf(schema) : 0));
  }

  /**
   * Estimates a version's heap use. Its content is counted only if it differs from the content of
   * its ID, which is otherwise shared.
   */
  private static long bytesOf(SchemaVersion version, Identified schema) {
    return bytesOf(version)
        + (version.content().equals(schema.content()) ? 0 : bytesOf(version.content()));
  }

  private static long bytesOf(SchemaVersion version) {
    return VERSION_BYTES
        + HeapShare.bytesOf(version.subject())
        + version.otherFields().map(HeapShare::bytesOf).orElse(0L)
        + (REFERENCE_BYTES + bytesOfContext(version.context()))
            * version.content().references().size();
  }

  private static long bytesOf(Identified schema) {
    return bytesOf(schema.content())
        + bytesOfContext(schema.id().context())
        + (long) OTHER_GUID_BYTES * schema.otherGuids().size();
  }

  /**
   * Estimates the heap for one copy of a context's name, as held by each ID and reference target.
   * The default context's name is shared.
   */
  private static long bytesOfContext(String context) {
    return context.equals(Subject.DEFAULT_CONTEXT) ? 0 : HeapShare.bytesOf(context);
  }

  private static long bytesOf(SchemaContent content) {
    return ID_BYTES
        + Stream.of(
                Stream.of(content.text()),
                content.metadata().stream(),
                content.ruleSet().stream(),
                content.references().stream()
                    .flatMap(each -> Stream.of(each.name(), each.subject())))
            .flatMap(texts -> texts)
            .mapToLong(HeapShare::bytesOf)
            .sum();
  }
}
