package io.barnabas.admin.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.formats.Schemas;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that one reader has needed, and why it could not get others. Binary data may look
 * like any ID, so failed look-ups are limited. Not thread-safe.
 */
final class SchemaCache {
  private static final int MAX_FAILURES = 20;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** What an entry weighs besides its texts. */
  private static final int ENTRY_CHARACTERS = 200;

  /** The outcome of a look-up. */
  sealed interface Lookup {}

  record Found(Schema schema, long characters) implements Lookup {}

  record Failed(String sentence) implements Lookup {}

  private final Subjects registry;
  private final long maxCharacters;
  private final LinkedHashMap<SchemaId, Found> found = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<SchemaId, Failed> failures = new HashMap<>();
  private long characters;
  private long failedNanos;
  private long lookups;
  private Optional<String> outage = Optional.empty();

  /** Why no schema can be had at present. */
  private Optional<AdminException> general = Optional.empty();

  /** Keeps schemas up to this length of their texts, and always the last one. */
  SchemaCache(Subjects registry, long maxCharacters) {
    this.registry = registry;
    this.maxCharacters = maxCharacters;
  }

  /** Why the last schema that may well exist could not be had. A missing registry is no reason. */
  Optional<String> outage() {
    return outage;
  }

  /** How often the registry was asked. */
  long lookups() {
    return lookups;
  }

  Lookup get(SchemaId id) {
    Found known = found.get(id);
    if (known != null) {
      return known;
    }
    if (System.nanoTime() - failedNanos > RETRY_NANOS) {
      failures.clear();
      general = Optional.empty();
    }
    if (general.isPresent()) {
      return new Failed(ErrorMessages.of(general.get()));
    } else if (failures.containsKey(id)) {
      return failures.get(id);
    } else if (failures.size() >= MAX_FAILURES) {
      outage =
          Optional.of(
              "Many IDs were unknown, so further ones were not looked up. If these are no schema"
                  + " IDs, choose another format.");
      return new Failed(outage.get());
    }
    return load(id);
  }

  private Lookup load(SchemaId id) {
    lookups++;
    try {
      SchemaText text = registry.byId(id);
      List<Referenced> references = registry.referencesOf(text);
      long size =
          text.schema().length() + references.stream().mapToLong(it -> it.text().length()).sum();
      return keep(
          id,
          new Found(
              Schemas.parseStored(text.type(), text.schema(), references),
              ENTRY_CHARACTERS + size));
    } catch (InvalidSchemaException e) {
      return fail(id, e.getMessage());
    } catch (AdminException | KafkaException e) {
      if (!(e.getCause() instanceof ResourceNotFoundException
          || e.getCause() instanceof AuthorizationException)) {
        general =
            Optional.of(
                e instanceof AdminException own ? own : new AdminException(ErrorMessages.of(e), e));
      }
      if (!(e instanceof AdminException own
          && (RegistryClient.isOff(own) || RegistryClient.isMissing(own)))) {
        outage = Optional.of(ErrorMessages.of(e));
      }
      return fail(id, ErrorMessages.of(e));
    }
  }

  private Found keep(SchemaId id, Found schema) {
    characters += schema.characters();
    while (characters > maxCharacters && !found.isEmpty()) {
      characters -= found.pollFirstEntry().getValue().characters();
    }
    found.put(id, schema);
    return schema;
  }

  private Failed fail(SchemaId id, @Nullable String sentence) {
    Failed failed = new Failed(String.valueOf(sentence));
    failures.put(id, failed);
    failedNanos = System.nanoTime();
    return failed;
  }
}
