package io.barnabas.tiering.backup;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.reports.json.Json;
import io.barnabas.tiering.format.ChecksumFrame;
import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.world.Clock;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes named backups in the folder {@code _meta} of a cluster's namespace in the
 * bucket. Each version is a separate object, because stores may keep serving an overwritten one for
 * a long time. The greatest key is the newest version. Calls block.
 */
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

  static final String METADATA = "metadata";
  static final String OFFSETS = "offsets-";
  static final String SEGMENTS = "segments-";
  static final String SCHEMAS = "schemas-";
  static final String ANCESTRY = "ancestry";
  static final String OUTCOME = "outcome";

  /**
   * The name under which a restore's own outcome is stored before its ancestry, when it has not
   * been reported yet.
   */
  static final String FIRST_OUTCOME = "first-outcome";

  /**
   * The name of an ancestry whose adoption came after the restore. It has its own name because
   * earlier releases would delete objects beyond its end offsets.
   */
  static final String LATE_ANCESTRY = "late-ancestry";

  /** The name of the marker that exists once the request that restored the cluster has ended. */
  static final String RESTORED = "restored";

  private static final String OLD_BACKUPS = "old backups";
  private static final int MAX_NAMESPACES = 1_000;
  private static final int MAX_FAILED_DELETIONS = 8;
  private static final int TIME_DIGITS = 16;
  private static final Pattern KEY =
      Pattern.compile("[^/]+/_meta/[\\w-]+/[0-9a-f]{8}-[0-9a-f]{16}");

  private final ObjectStore store;
  private final Clock clock;
  private final RareLog warnings;
  private final TaskStatus deletions;

  public Backups(ObjectStore store, World world) {
    this.store = store;
    clock = world.clock();
    deletions = world.tasks().of(TieringDeclarations.REMOTE_DELETIONS);
    warnings = new RareLog(clock, TimeUnit.MINUTES.toNanos(5), 1);
  }

  ObjectStore store() {
    return store;
  }

  Clock clock() {
    return clock;
  }

  private static String folder(String namespace) {
    return namespace + "/_meta/";
  }

  /**
   * Stores a new version of a named backup, and deletes the older versions.
   *
   * @param epoch the writer's leader epoch, which sorts first, so that a deposed writer's versions
   *     never count
   */
  void write(String namespace, String name, int epoch, byte[] value) throws IOException {
    List<String> versions = keys(namespace, name + "/");
    long timeMs =
        Math.max(clock.wallTimeMillis(), versions.isEmpty() ? 0 : timeMs(versions.getLast()) + 1);
    HexFormat hex = HexFormat.of();
    String key =
        folder(namespace) + name + "/" + hex.toHexDigits(epoch) + "-" + hex.toHexDigits(timeMs);
    store.put(key, ChecksumFrame.write(key, value.length, out -> out.put(value)));
    deleteAll(versions.stream().filter(version -> version.compareTo(key) < 0).toList());
  }

  /**
   * Clears the report of failed deletions of old backups. Called on a node that may never write
   * again, and so would never retry them.
   */
  void forgetFailedDeletions() {
    deletions.markNotDue(OLD_BACKUPS);
  }

  /**
   * Deletes old versions of backups. A failure is only reported, because a leftover version does no
   * harm and the next write retries.
   */
  void deleteAll(List<String> versions) {
    int failures = 0;
    for (int i = 0; i < versions.size() && failures < MAX_FAILED_DELETIONS; i++) {
      try {
        store.delete(versions.get(i));
        deletions.succeeded(OLD_BACKUPS);
      } catch (IOException e) {
        failures++;
        deletions.failed(OLD_BACKUPS, StoreFailures.reason(e));
        if (warnings.isDue("")) {
          LOG.warn(
              "An old backup could not be deleted from the bucket: {}", StoreFailures.reason(e));
        }
      }
    }
  }

  /**
   * Deletes a namespace's backups of metadata, offsets, segment lists and schemas, but keeps the
   * objects that describe its restore.
   */
  void deleteStates(String namespace) throws IOException {
    // The metadata is first, because it makes the cluster a source for restores.
    for (String prefix : List.of(METADATA + "/", OFFSETS, SEGMENTS, SCHEMAS)) {
      for (String key : keys(namespace, prefix)) {
        store.delete(key);
      }
    }
  }

  static long timeMs(String key) {
    return HexFormat.fromHexDigitsToLong(key.substring(key.length() - TIME_DIGITS));
  }

  /** The key of a value's newest version. */
  Optional<String> newestKey(String namespace, String name) throws IOException {
    return newestKeys(namespace, name + "/").stream().findFirst();
  }

  /** The keys of the newest versions of all values whose names have a prefix. */
  Collection<String> newestKeys(String namespace, String prefix) throws IOException {
    Map<String, String> byName = new TreeMap<>();
    keys(namespace, prefix).forEach(key -> byName.put(key.substring(0, key.lastIndexOf('/')), key));
    return byName.values();
  }

  /** Returns the names of all backups that exist in a namespace. */
  Set<String> names(String namespace) throws IOException {
    return keys(namespace, "").stream().map(Backups::nameIn).collect(Collectors.toSet());
  }

  /** The name of the value of which a key is a version. */
  static String nameIn(String key) {
    int end = key.lastIndexOf('/');
    return key.substring(key.lastIndexOf('/', end - 1) + 1, end);
  }

  /** The size of the largest value that this node reads. */
  static int maxBytes() {
    return Math.clamp(SharedDeclarations.GROUPS.bytes(), 0, 1 << 30);
  }

  byte[] read(String key) throws IOException {
    return ChecksumFrame.read(key, store.get(key, maxBytes()), Utils::toArray);
  }

  <T> Optional<T> readJson(String namespace, String name, Class<T> type) throws IOException {
    Optional<String> key = newestKey(namespace, name);
    return key.isEmpty() ? Optional.empty() : Optional.of(Json.read(read(key.get()), type));
  }

  private List<String> keys(String namespace, String prefix) throws IOException {
    List<String> keys = new ArrayList<>();
    forEachKey(folder(namespace) + prefix, keys::add);
    keys.removeIf(KEY.asMatchPredicate().negate());
    return keys;
  }

  void forEachKey(String prefix, Consumer<String> action) throws IOException {
    for (List<String> page = store.list(prefix, "");
        !page.isEmpty();
        page = store.list(prefix, page.getLast())) {
      page.forEach(action);
    }
  }

  /** The namespaces in the bucket. Takes at most one request for each top-level folder. */
  List<String> namespaces() throws IOException {
    Set<String> found = new TreeSet<>();
    Set<String> passed = new HashSet<>();
    List<String> page = store.list("", "");
    while (!page.isEmpty() && found.size() < MAX_NAMESPACES) {
      page.stream()
          .map(key -> key.split("/", 2)[0])
          .filter(Namespaces::isValid)
          .forEach(found::add);
      // '0' follows '/', so the next page begins after the last key's folder.
      String after = page.getLast().replaceFirst("(?s)/.*", "0");
      if (!passed.add(after)) {
        throw new IOException(
            "the store repeats a page of its listing: it must support StartAfter");
      }
      page = store.list("", after);
    }
    return List.copyOf(found);
  }
}
