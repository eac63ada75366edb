package io.barnabas.schemas.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state after some records of {@code _schemas}.
 *
 * @param configs a JSON object for each subject that has one
 * @param modes likewise, the mode's name
 * @param otherKeys for a key as it is written here, how another registry has spelled it. A
 *     tombstone must have the same bytes, or compaction would bring the old record back
 * @param highestId of all schemas that have ever been seen
 * @param signedBy the cluster that has written the last record; empty after another registry's
 */
public record Registry(
    SchemaIndex index,
    TextMap configs,
    TextMap modes,
    TextMap otherKeys,
    int highestId,
    Optional<String> signedBy) {

  /** Stands for all subjects in configs and modes. */
  public static final String GLOBAL = "";

  public static final Registry EMPTY =
      new Registry(
          SchemaIndex.EMPTY, TextMap.EMPTY, TextMap.EMPTY, TextMap.EMPTY, 0, Optional.empty());

  /** Begins the subjects of a context. Each context has IDs of its own, so they are not loaded. */
  public static final String CONTEXT_PREFIX = ":.";

  /** An upper estimate. */
  public long heapBytes() {
    return index.heapBytes() + configs.heapBytes() + modes.heapBytes() + otherKeys.heapBytes();
  }

  /**
   * The state after a record. One of an unknown type only counts as another registry's.
   *
   * @throws IllegalArgumentException if the record is malformed; {@link #skipping} goes on
   */
  public Registry replay(SchemaRecord record, long offset) {
    JsonObject key = JsonObject.parse(record.key());
    String type = key.string("keytype").orElseThrow(() -> JsonObject.missing("keytype"));
    String subject = key.string("subject").orElse(GLOBAL);
    Registry unsigned = signed(0, Optional.empty());
    if (subject.startsWith(CONTEXT_PREFIX)) {
      return unsigned;
    }
    Optional<JsonObject> value = record.value().map(JsonObject::parse);
    return switch (type) {
      case SchemaRecord.SCHEMA -> {
        VersionKey version = new VersionKey(subject, versionIn(key));
        yield unsigned.withVersion(version, value).spelling(SchemaRecord.keyOf(version), record);
      }
      case SchemaRecord.CONFIG ->
          unsigned
              .with(configs.with(subject, value.map(JsonObject::text)), modes)
              .spelling(SchemaRecord.keyOf(type, subject), record);
      case SchemaRecord.MODE ->
          unsigned
              .with(configs, modes.with(subject, value.flatMap(each -> each.string("mode"))))
              .spelling(SchemaRecord.keyOf(type, subject), record);
      case SchemaRecord.DELETE_SUBJECT ->
          value.map(each -> unsigned.deletedUpTo(subject, versionIn(each))).orElse(unsigned);
      case SchemaRecord.CLEAR_SUBJECT -> value.isPresent() ? unsigned.cleared(subject) : unsigned;
      case SchemaRecord.NOOP -> value.map(each -> signed(each, offset)).orElse(unsigned);
      default -> unsigned;
    };
  }

  /** The state after a malformed record. If that names an ID, the ID is not given out again. */
  public Registry skipping(SchemaRecord record) {
    try {
      return signed(
          record.value().map(JsonObject::parse).flatMap(each -> each.integer("id")).orElse(0),
          Optional.empty());
    } catch (IllegalArgumentException _) {
      return signed(0, Optional.empty());
    }
  }

  /** An empty state for reading the topic again, which gives out none of the same IDs. */
  public Registry forReload() {
    return EMPTY.signed(highestId, Optional.empty());
  }

  /** The same state, which leaves out so many IDs. */
  public Registry withGap(int ids) {
    return signed((int) Math.min((long) highestId + ids, Integer.MAX_VALUE), signedBy);
  }

  /** The records, and a tombstone for each other spelling of a key that they delete. */
  public List<SchemaRecord> withOtherKeys(List<SchemaRecord> records) {
    List<SchemaRecord> all = new ArrayList<>(records);
    records.stream()
        .filter(each -> each.value().isEmpty())
        .flatMap(each -> otherKeys.get(each.key()).stream())
        .forEach(key -> all.add(new SchemaRecord(key, Optional.empty())));
    return all;
  }

  private static int versionIn(JsonObject json) {
    return json.integer("version")
        .filter(each -> each > 0)
        .orElseThrow(() -> JsonObject.missing("version"));
  }

  private Registry withVersion(VersionKey key, Optional<JsonObject> value) {
    if (value.isEmpty()) {
      return with(index.without(key));
    }
    SchemaVersion version = SchemaRecord.readVersion(key, value.get());
    return with(index.with(version)).signed(version.id(), signedBy);
  }

  private Registry deletedUpTo(String subject, int last) {
    SchemaIndex after = index;
    for (SchemaVersion each : index.newestOf(subject, false).toList()) {
      after = each.version() <= last ? after.with(each.asDeleted()) : after;
    }
    return with(after);
  }

  private Registry cleared(String subject) {
    SchemaIndex after = index;
    for (SchemaVersion each :
        (subject.equals(GLOBAL) ? index.withPrefix("", true) : index.newestOf(subject, true))
            .toList()) {
      after = each.isDeleted() ? after.without(each.key()) : after;
    }
    return with(after);
  }

  private Registry spelling(String ownKey, SchemaRecord record) {
    if (record.key().equals(ownKey)) {
      return this;
    }
    TextMap after = otherKeys.with(ownKey, record.value().map(_ -> record.key()));
    return new Registry(index, configs, modes, after, highestId, signedBy);
  }

  private Registry signed(JsonObject signature, long offset) {
    boolean isInPlace = signature.number("offset").equals(Optional.of(offset));
    return signed(
        signature.integer("highestId").orElse(0),
        signature.string("barnabasCluster").filter(_ -> isInPlace));
  }

  private Registry signed(int seenId, Optional<String> cluster) {
    return new Registry(index, configs, modes, otherKeys, Math.max(highestId, seenId), cluster);
  }

  private Registry with(SchemaIndex changed) {
    return new Registry(changed, configs, modes, otherKeys, highestId, signedBy);
  }

  private Registry with(TextMap otherConfigs, TextMap otherModes) {
    return new Registry(index, otherConfigs, otherModes, otherKeys, highestId, signedBy);
  }
}
