package io.barnabas.schemas.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The immutable state of the schema registry after replaying a prefix of {@code _schemas}. Subject
 * names are {@link Subject#qualified}.
 *
 * @param modes the mode's name for each subject or context that has one
 * @param contexts the contexts that have a record, each mapped to an empty string. A context may
 *     have no subjects.
 * @param otherKeys maps a record key as this registry writes it to another registry's spelling of
 *     it. A tombstone must have the same bytes, or compaction would bring the old record back.
 * @param highestId the highest schema ID ever seen, in any context
 * @param signedBy the ID of the cluster that wrote the last record; empty if another registry wrote
 *     it
 */
public record Registry(
    SchemaIndex index,
    StoredConfigs configs,
    TextMap modes,
    TextMap contexts,
    TextMap otherKeys,
    UnsupportedRecords unsupported,
    int highestId,
    Optional<String> signedBy) {

  public static final Registry EMPTY =
      new Registry(
          SchemaIndex.EMPTY,
          StoredConfigs.NONE,
          TextMap.EMPTY,
          TextMap.EMPTY,
          TextMap.EMPTY,
          UnsupportedRecords.NONE,
          0,
          Optional.empty());

  /** Returns an upper estimate of the heap that this state uses. */
  public long heapBytes() {
    return index.heapBytes()
        + configs.heapBytes()
        + modes.heapBytes()
        + contexts.heapBytes()
        + otherKeys.heapBytes()
        + unsupported.heapBytes();
  }

  /** The state after a record, which may be malformed. */
  public Registry replay(SchemaRecord record, long offset) {
    return replay(record, offset, _ -> {});
  }

  /**
   * Returns the state after applying a record, and calls {@code onUnsupported} if the record is
   * skipped or served only in part.
   */
  public Registry replay(
      SchemaRecord record, long offset, Consumer<UnsupportedRecord> onUnsupported) {
    return new Replay(this, record, offset, onUnsupported).result();
  }

  /**
   * Returns the state after skipping a record whose value cannot be read. The record is listed as
   * unsupported with the given reason.
   */
  public Registry skipRecord(
      String key, long offset, String reason, Consumer<UnsupportedRecord> onUnsupported) {
    return new Replay(this, new SchemaRecord(key, Optional.of("")), offset, onUnsupported)
        .skipRecord(reason);
  }

  /**
   * Returns an empty state for reading the topic again. It keeps the highest ID, so that no ID is
   * assigned twice.
   */
  public Registry forReload() {
    return EMPTY.withHighestIdAndSigner(highestId, Optional.empty());
  }

  /**
   * Returns this state with the highest ID raised by {@code ids}, so that these IDs are never
   * assigned.
   */
  public Registry withSkippedIds(int ids) {
    return withHighestIdAndSigner(
        (int) Math.min((long) highestId + ids, Integer.MAX_VALUE), signedBy);
  }

  /**
   * Returns the records with an extra tombstone before each tombstone whose key another registry
   * has spelled differently.
   */
  public List<SchemaRecord> withTombstonesForOtherSpellings(List<SchemaRecord> records) {
    List<SchemaRecord> all = new ArrayList<>();
    for (SchemaRecord each : records) {
      if (each.value().isEmpty()) {
        otherKeys.get(each.key()).ifPresent(key -> all.add(SchemaRecord.tombstone(key)));
      }
      all.add(each);
    }
    return all;
  }

  /**
   * Returns a record that recreates the version, config or mode currently served under this key.
   * Returns empty if there is none, or the key is malformed.
   */
  public Optional<SchemaRecord> recordOf(String key) {
    RecordKey parsed;
    try {
      parsed = RecordKey.parse(key);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    return switch (parsed) {
      case RecordKey.OfVersion(VersionKey version) -> index.version(version).map(SchemaRecord::of);
      case RecordKey.OfSubject(String type, String subject) when type.equals(SchemaRecord.CONFIG) ->
          ownConfig(subject).map(own -> SchemaRecord.config(subject, Optional.of(own.json())));
      case RecordKey.OfSubject(String type, String subject) when type.equals(SchemaRecord.MODE) ->
          modes.get(subject).map(own -> SchemaRecord.mode(subject, Optional.of(own)));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the schema version that a partly supported record defines, or empty if the record is
   * not a served version.
   */
  public Optional<SchemaVersion> versionOf(UnsupportedRecord servedInPart) {
    return RecordKey.parse(servedInPart.key()) instanceof RecordKey.OfVersion(VersionKey version)
        ? index.version(version)
        : Optional.empty();
  }

  /** The names of all contexts in their order. The default one is the first. */
  public Stream<String> contextNames() {
    return Stream.concat(index.contexts(), contexts.texts().keySet().stream()).distinct().sorted();
  }

  public Optional<Config> ownConfig(String subject) {
    return configs.get(subject).map(JsonObject::parse).map(Config::new);
  }

  /**
   * Returns a subject's effective config. Each field comes from the subject, else from its context,
   * else from the global context.
   */
  public Config configInEffect(String subject) {
    Config config = ownConfig(subject).orElse(new Config(JsonObject.EMPTY));
    for (String scope : scopesOf(subject)) {
      config = ownConfig(scope).map(config::inheriting).orElse(config);
    }
    return config;
  }

  /**
   * Returns the name of a subject's effective mode: its own, else its context's, else the global
   * one, else READWRITE. READONLY_OVERRIDE in a wider scope takes precedence.
   */
  public String modeInEffect(String subject) {
    List<String> inherited =
        scopesOf(subject).stream().flatMap(each -> modes.get(each).stream()).toList();
    String override = Mode.READONLY_OVERRIDE.name();
    // PUT /mode names the default context, but its override must stop changes in all contexts.
    if (inherited.contains(override) || modes.get("").equals(Optional.of(override))) {
      return override;
    }
    return modes
        .get(subject)
        .or(() -> inherited.stream().findFirst())
        .orElse(Mode.READWRITE.name());
  }

  private static List<String> scopesOf(String subject) {
    return Stream.of(Subject.of(subject).context(), Subject.GLOBAL_CONTEXT)
        .map(context -> new Subject(context, "").qualified())
        .toList();
  }

  /** The subject for which this one is an alias, or else itself. An alias is followed only once. */
  public String followingAlias(String subject) {
    Subject named = Subject.of(subject);
    return named.isWholeContext()
        ? subject
        : configs
            .aliases()
            .get(subject)
            .map(alias -> Subject.in(named.context(), alias).qualified())
            .orElse(subject);
  }

  Registry withHighestIdAndSigner(int seenId, Optional<String> cluster) {
    int highest = Math.max(highestId, seenId);
    return new Registry(index, configs, modes, contexts, otherKeys, unsupported, highest, cluster);
  }

  Registry with(SchemaIndex changed) {
    return new Registry(
        changed, configs, modes, contexts, otherKeys, unsupported, highestId, signedBy);
  }

  Registry with(UnsupportedRecords changed) {
    return new Registry(index, configs, modes, contexts, otherKeys, changed, highestId, signedBy);
  }

  Registry withConfigs(StoredConfigs changed) {
    return new Registry(
        index, changed, modes, contexts, otherKeys, unsupported, highestId, signedBy);
  }

  Registry withModes(TextMap changed) {
    return new Registry(
        index, configs, changed, contexts, otherKeys, unsupported, highestId, signedBy);
  }

  Registry withContexts(TextMap changed) {
    return new Registry(
        index, configs, modes, changed, otherKeys, unsupported, highestId, signedBy);
  }

  Registry withSpellings(TextMap changed) {
    return new Registry(index, configs, modes, contexts, changed, unsupported, highestId, signedBy);
  }
}
