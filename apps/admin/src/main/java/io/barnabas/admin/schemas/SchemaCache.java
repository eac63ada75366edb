package io.barnabas.admin.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.units.Times;
import io.barnabas.formats.Schemas;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.world.heap.HeapLease;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Caches the schemas that one reader has needed, and its failed lookups. Arbitrary binary data can
 * resemble any schema ID, so the number of failed lookups is limited. Not thread-safe.
 */
final class SchemaCache {
  private static final int MAX_FAILURES = 20;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The outcome of a look-up. */
  sealed interface Lookup {}

  record Found(Schema schema, long heapBytes) implements Lookup {}

  record Failed(String sentence) implements Lookup {}

  /**
   * The cache key. It includes the subject, because the same ID may stand for different schemas in
   * different contexts.
   */
  private record Key(SchemaId id, String subject) {}

  private final Subjects registry;
  private final Optional<SchemaContext> context;
  private final HeapLease heap;
  private final long maxKeptBytes;
  private final LinkedHashMap<Key, Found> found = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<Key, Failed> failures = new HashMap<>();
  private long keptBytes;
  private long failedNanos;
  private long lookups;
  private Optional<String> outage = Optional.empty();

  /**
   * A recent failure that affects all lookups, such as an unavailable registry. While it is
   * present, the registry is not asked.
   */
  private Optional<AdminException> registryFailure = Optional.empty();

  /**
   * Creates a cache that keeps schemas up to {@code maxKeptBytes}. The most recent schema is kept
   * even beyond that, if the heap lease has space for it.
   */
  SchemaCache(
      Subjects registry, Optional<SchemaContext> context, HeapLease heap, long maxKeptBytes) {
    this.registry = registry;
    this.context = context;
    this.heap = heap;
    this.maxKeptBytes = maxKeptBytes;
  }

  /**
   * Returns why the last lookup of a schema that may well exist has failed, or empty if none has. A
   * cluster without a registry does not count.
   */
  Optional<String> outage() {
    return outage;
  }

  /** How often the registry was asked. */
  long lookups() {
    return lookups;
  }

  Lookup get(SchemaId id, String subject) {
    Key key = new Key(id, subject);
    Found known = found.get(key);
    if (known != null) {
      return known;
    }
    if (Times.nanos() - failedNanos > RETRY_NANOS) {
      failures.clear();
      registryFailure = Optional.empty();
    }
    if (registryFailure.isPresent()) {
      return new Failed(ErrorMessages.of(registryFailure.get()));
    } else if (failures.containsKey(key)) {
      return failures.get(key);
    } else if (failures.size() >= MAX_FAILURES) {
      outage =
          Optional.of(
              "Many IDs were unknown, so further ones were not looked up. If these are no schema"
                  + " IDs, choose another format.");
      return new Failed(outage.get());
    }
    return load(key);
  }

  private Lookup load(Key key) {
    lookups++;
    try {
      SchemaText text = registry.schemaOfRecord(key.id(), key.subject(), context);
      List<Referenced> references = registry.referencesOf(text);
      long bytes = Schemas.heapBytes(text.type(), text.schema(), references);
      evictFor(bytes);
      if (!heap.tryTake(bytes)) {
        outage =
            Optional.of(tooLargeMessage(bytes, "'barnabas consume --decode' reads such records"));
        return recordFailure(key, outage.get());
      }
      return parseAndCache(
          key, bytes, () -> Schemas.parseStored(text.type(), text.schema(), references));
    } catch (InvalidSchemaException e) {
      outage = Optional.of(String.valueOf(e.getMessage()));
      return recordFailure(key, e.getMessage());
    } catch (AdminException | KafkaException e) {
      if (!RegistryClient.concernsOneSchema(e)) {
        registryFailure =
            Optional.of(
                e instanceof AdminException own ? own : new AdminException(ErrorMessages.of(e), e));
      }
      if (!(e instanceof AdminException own
          && (RegistryClient.isRegistryAbsent(own) || RegistryClient.isMissing(own)))) {
        outage = Optional.of(ErrorMessages.of(e));
      }
      return recordFailure(key, ErrorMessages.of(e));
    }
  }

  /**
   * Returns the error message for a schema that does not fit into the heap. It names the console,
   * because only the console has such a limit.
   */
  static String tooLargeMessage(long bytes, String remedy) {
    return "The schema may need %s MiB of heap, which the console does not have now: %s."
        .formatted(Math.ceilDiv(bytes, 1 << 20), remedy);
  }

  private void evictFor(long bytes) {
    while (!found.isEmpty() && (keptBytes + bytes > maxKeptBytes || bytes > heap.freeBytes())) {
      long freed = found.pollFirstEntry().getValue().heapBytes();
      keptBytes -= freed;
      heap.giveBack(freed);
    }
  }

  private Found parseAndCache(Key key, long bytes, Supplier<Schema> parse) {
    try {
      Found schema = new Found(parse.get(), bytes);
      found.put(key, schema);
      keptBytes += bytes;
      return schema;
    } catch (InvalidSchemaException e) {
      heap.giveBack(bytes);
      throw e;
    }
  }

  private Failed recordFailure(Key key, @Nullable String sentence) {
    Failed failed = new Failed(String.valueOf(sentence));
    failures.put(key, failed);
    failedNanos = Times.nanos();
    return failed;
  }
}
