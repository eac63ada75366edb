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
 * All versions, with their indexes.
 *
 * @param versions in the order of subjects and versions
 * @param hashes the GUID and the {@link SchemaContent#hash} of each ID; most often they are equal
 * @param referrers the versions that refer to a version
 * @param heapBytes an upper estimate
 */
public record SchemaIndex(
    PSortedMap<VersionKey, SchemaVersion> versions,
    PSortedMap<Integer, Identified> ids,
    PSortedSet<Hashed> hashes,
    PSortedMap<VersionKey, PSortedSet<VersionKey>> referrers,
    long heapBytes) {

  static final SchemaIndex EMPTY =
      new SchemaIndex(TreePMap.empty(), TreePMap.empty(), TreePSet.empty(), TreePMap.empty(), 0);

  /** The objects and tree nodes of each, without their texts. */
  private static final int VERSION_BYTES = 240;

  private static final int ID_BYTES = 340;
  private static final int REFERENCE_BYTES = 220;

  /**
   * A schema with an ID. The first record of an ID decides its content, whatever later ones say.
   *
   * @param usedBy never empty
   */
  public record Identified(
      int id, UUID guid, SchemaContent content, PSortedSet<VersionKey> usedBy) {
    private Identified with(PSortedSet<VersionKey> others) {
      return new Identified(id, guid, content, others);
    }

    /** Whether a version of the subject has this ID, even a soft-deleted one. */
    public boolean isOf(String subject) {
      VersionKey first = usedBy.ceiling(new VersionKey(subject, 0));
      return first != null && first.subject().equals(subject);
    }

    private List<Hashed> hashed() {
      return List.of(new Hashed(guid, id), new Hashed(content.hash(), id));
    }
  }

  record Hashed(UUID hash, int id) implements Comparable<Hashed> {
    @Override
    public int compareTo(Hashed other) {
      int byHash = hash.compareTo(other.hash);
      return byHash != 0 ? byHash : Integer.compare(id, other.id);
    }
  }

  public Optional<SchemaVersion> version(VersionKey key) {
    return Optional.ofNullable(versions.get(key));
  }

  /** A subject's versions, the newest first. */
  public Stream<SchemaVersion> newestOf(String subject, boolean withDeleted) {
    return Stream.iterate(
            versions.floorEntry(new VersionKey(subject, Integer.MAX_VALUE)),
            entry -> entry != null && entry.getKey().subject().equals(subject),
            entry -> versions.lowerEntry(entry.getKey()))
        .map(Map.Entry::getValue)
        .filter(each -> withDeleted || !each.isDeleted());
  }

  /** The versions of the subjects with a prefix, in their order. */
  public Stream<SchemaVersion> withPrefix(String prefix, boolean withDeleted) {
    return versions.tailMap(new VersionKey(prefix, 0)).values().stream()
        .takeWhile(each -> each.subject().startsWith(prefix))
        .filter(each -> withDeleted || !each.isDeleted());
  }

  /** The versions of these keys, which must exist. */
  public Stream<SchemaVersion> all(Set<VersionKey> keys, boolean withDeleted) {
    return keys.stream()
        .map(key -> version(key).orElseThrow())
        .filter(each -> withDeleted || !each.isDeleted());
  }

  /** The versions that refer to one. */
  public Stream<SchemaVersion> referringTo(VersionKey target, boolean withDeleted) {
    return all(referrers.getOrDefault(target, TreePSet.empty()), withDeleted);
  }

  /**
   * Whether a version of a wanted subject includes this one, perhaps through further references.
   */
  public boolean isPartOf(VersionKey part, Predicate<String> wanted) {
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

  public Optional<Identified> byId(int id) {
    return Optional.ofNullable(ids.get(id));
  }

  /** Each ID that has the GUID. Imports can give one schema several IDs. */
  public Stream<Identified> byGuid(UUID guid) {
    return withHash(guid).filter(each -> each.guid().equals(guid));
  }

  public Optional<Identified> byContent(SchemaContent content) {
    return withHash(content.hash()).filter(each -> each.content().equals(content)).findFirst();
  }

  private Stream<Identified> withHash(UUID hash) {
    return Stream.iterate(
            hashes.ceiling(new Hashed(hash, Integer.MIN_VALUE)),
            each -> each != null && each.hash().equals(hash),
            hashes::higher)
        .map(each -> byId(each.id()).orElseThrow());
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
    Optional<Identified> known = byId(added.id());
    Identified schema =
        known.orElseGet(
            () -> new Identified(added.id(), added.guid(), added.content(), TreePSet.empty()));
    SchemaVersion stored =
        schema.content().equals(added.content()) ? added.with(schema.content()) : added;
    PSortedMap<VersionKey, PSortedSet<VersionKey>> referring = referrers;
    for (Reference each : stored.content().references()) {
      VersionKey target = each.target();
      referring =
          referring.plus(
              target, referring.getOrDefault(target, TreePSet.empty()).plus(stored.key()));
    }
    return new SchemaIndex(
        versions.plus(stored.key(), stored),
        ids.plus(schema.id(), schema.with(schema.usedBy().plus(stored.key()))),
        known.isPresent() ? hashes : hashes.plusAll(schema.hashed()),
        referring,
        heapBytes + bytesOf(stored, schema) + (known.isPresent() ? 0 : bytesOf(schema.content())));
  }

  SchemaIndex without(VersionKey key) {
    SchemaVersion removed = versions.get(key);
    if (removed == null) {
      return this;
    }
    PSortedMap<VersionKey, PSortedSet<VersionKey>> referring = referrers;
    for (Reference each : removed.content().references()) {
      PSortedSet<VersionKey> left =
          referring.getOrDefault(each.target(), TreePSet.empty()).minus(key);
      referring =
          left.isEmpty() ? referring.minus(each.target()) : referring.plus(each.target(), left);
    }
    Identified schema = byId(removed.id()).orElseThrow();
    boolean isLast = schema.usedBy().size() == 1;
    return new SchemaIndex(
        versions.minus(key),
        isLast
            ? ids.minus(schema.id())
            : ids.plus(schema.id(), schema.with(schema.usedBy().minus(key))),
        isLast ? hashes.minusAll(schema.hashed()) : hashes,
        referring,
        heapBytes - bytesOf(removed, schema) - (isLast ? bytesOf(schema.content()) : 0));
  }

  /** A version shares its ID's content, unless another registry has written them differently. */
  private static long bytesOf(SchemaVersion version, Identified schema) {
    return bytesOf(version)
        + (version.content().equals(schema.content()) ? 0 : bytesOf(version.content()));
  }

  private static long bytesOf(SchemaVersion version) {
    return VERSION_BYTES
        + HeapShare.bytesOf(version.subject())
        + version.otherFields().map(HeapShare::bytesOf).orElse(0L)
        + (long) REFERENCE_BYTES * version.content().references().size();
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
