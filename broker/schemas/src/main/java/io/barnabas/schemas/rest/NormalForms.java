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
  /** About 1 MiB. One more clears them all. */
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
