package io.barnabas.schemas.rest;

import io.barnabas.schemas.state.SchemaId;
import io.barnabas.schemas.state.SchemaVersion;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Remembers the hashes of stored schemas' normalized forms, so that a look-up need not parse a
 * subject's versions again. Thread-safe.
 */
public final class NormalForms {
  /** The maximum number of cached hashes, about 1 MiB. When the cache is full, it is cleared. */
  private static final int MAX_ENTRIES = 8_000;

  private final Map<Key, UUID> hashes = new ConcurrentHashMap<>();

  private record Key(SchemaForm form, SchemaId id, UUID guid) {}

  UUID of(SchemaForm form, SchemaVersion version, Supplier<UUID> computed) {
    Key key = new Key(form, version.schemaId(), version.guid());
    UUID hash = hashes.get(key);
    if (hash == null) {
      hash = computed.get();
      if (hashes.size() >= MAX_ENTRIES) {
        hashes.clear();
      }
      hashes.put(key, hash);
    }
    return hash;
  }
}
