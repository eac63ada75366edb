package io.barnabas.schemas.state;

import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Applies one record of {@code _schemas} to a state. A record that cannot be served in full is
 * listed as unsupported, until a later record with the same key replaces it.
 */
final class Replay {
  private static final int MAX_REASON_CHARACTERS = 500;

  /** Confluent's registry adds this property when it encrypts the sensitive ones. */
  private static final String ENCRYPTED = "__enc__";

  private final Registry before;
  private final SchemaRecord record;
  private final long offset;
  private final Consumer<UnsupportedRecord> onUnsupported;

  Replay(
      Registry state, SchemaRecord record, long offset, Consumer<UnsupportedRecord> onUnsupported) {
    before = state.withHighestIdAndSigner(0, Optional.empty());
    this.record = record;
    this.offset = offset;
    this.onUnsupported = onUnsupported;
  }

  Registry result() {
    try {
      RecordKey key = RecordKey.parse(record.key());
      Optional<JsonObject> value = record.value().map(JsonObject::parse);
      Registry state = before.with(before.unsupported().without(key.text()));
      return switch (key) {
        case RecordKey.OfVersion(VersionKey version) ->
            rememberKeySpelling(key, withVersion(state, version, value));
        case RecordKey.OfSubject ofSubject -> withRecordOfSubject(state, ofSubject, value);
        case RecordKey.OfContext(String context) ->
            rememberKeySpelling(
                key, state.withContexts(state.contexts().with(context, value.map(_ -> ""))));
        case RecordKey.Noop() -> value.map(each -> applySignature(state, each)).orElse(state);
      };
    } catch (IllegalArgumentException e) {
      return skipRecord(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the state with the record listed as skipped for this reason. If the record has a schema
   * ID, that ID is never assigned again.
   */
  Registry skipRecord(String reason) {
    Optional<RecordKey> key = unlessMalformed(() -> Optional.of(RecordKey.parse(record.key())));
    String ownKey = key.map(RecordKey::text).orElse(record.key());
    if (record.value().isEmpty()) {
      return before.with(before.unsupported().without(ownKey));
    }
    Optional<Integer> number =
        unlessMalformed(() -> JsonObject.parse(record.value().orElseThrow()).integer("id"));
    Optional<String> subject = key.flatMap(Replay::subjectOf);
    Optional<SchemaId> id =
        subject.flatMap(name -> number.map(each -> new SchemaId(each, Subject.of(name).context())));
    return addUnsupported(
        before.withHighestIdAndSigner(number.orElse(0), Optional.empty()),
        ownKey,
        new UnsupportedRecord(offset, record.key(), subject, shortened(reason), true, id));
  }

  private static <T> Optional<T> unlessMalformed(Supplier<Optional<T>> read) {
    try {
      return read.get();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> subjectOf(RecordKey key) {
    return switch (key) {
      case RecordKey.OfVersion(VersionKey version) -> Optional.of(version.subject());
      case RecordKey.OfSubject(String _, String subject) -> Optional.of(subject);
      case RecordKey.OfContext _, RecordKey.Noop _ -> Optional.empty();
    };
  }

  private Registry markPartlySupported(Registry state, RecordKey key, String reason) {
    return addUnsupported(
        state,
        key.text(),
        new UnsupportedRecord(
            offset, record.key(), subjectOf(key), shortened(reason), false, Optional.empty()));
  }

  private Registry addUnsupported(Registry state, String ownKey, UnsupportedRecord unsupported) {
    onUnsupported.accept(unsupported);
    return state.with(state.unsupported().with(ownKey, unsupported));
  }

  private static String shortened(String reason) {
    return Printable.shortened(reason, MAX_REASON_CHARACTERS);
  }

  private Registry withVersion(Registry state, VersionKey key, Optional<JsonObject> value) {
    if (value.isEmpty()) {
      return state.with(state.index().without(key));
    }
    SchemaVersion version = SchemaRecord.readVersion(key, value.get());
    if (state.index().hasOtherSchemaWithIdOf(version)) {
      throw new IllegalArgumentException(
          ("The ID %s belongs to another schema, with which consumers decode it. Register this"
                  + " schema again, and restart its producers.")
              .formatted(version.id()));
    }
    Registry after =
        state
            .with(state.index().with(version))
            .withHighestIdAndSigner(version.id(), Optional.empty());
    return unservedPartOf(version)
        .filter(_ -> !SchemaRecord.isAccepted(value.get()))
        .map(reason -> markPartlySupported(after, new RecordKey.OfVersion(key), reason))
        .orElse(after);
  }

  /**
   * Returns the reasons why a version cannot be served in full, or empty if it can. All reasons are
   * listed, because an operator that discards the notice accepts them all.
   */
  private static Optional<String> unservedPartOf(SchemaVersion version) {
    List<String> reasons = new ArrayList<>();
    Subject subject = Subject.of(version.subject());
    if (subject.isWholeContext() || subject.context().equals(Subject.GLOBAL_CONTEXT)) {
      reasons.add("No path can name the version's subject, so it is served only by its ID.");
    }
    DataContract contract = version.content().contract();
    // A stored GUID means that the version was registered in this registry, so its encryption keys
    // were never in the registry that was replaced.
    if (!version.isGuidStored() && contract.ruleSet().filter(RuleSet::encrypts).isPresent()) {
      reasons.add(
          "The version's rules encrypt, and this registry has no keys. Keep the DEK registry, and"
              + " let a proxy send /dek-registry there.");
    }
    if (contract.property(ENCRYPTED).isPresent()) {
      reasons.add(
          "The version's sensitive properties are served as the other registry has encrypted"
              + " them.");
    }
    Set<String> unknown = SchemaRecord.unknownFieldsOf(version);
    if (!unknown.isEmpty()) {
      reasons.add("The version is served without its fields %s.".formatted(unknown));
    }
    return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", reasons));
  }

  private Registry withRecordOfSubject(
      Registry state, RecordKey.OfSubject key, Optional<JsonObject> value) {
    return switch (key.type()) {
      case SchemaRecord.CONFIG -> rememberKeySpelling(key, withConfig(state, key, value));
      case SchemaRecord.MODE -> rememberKeySpelling(key, withMode(state, key, value));
      case SchemaRecord.DELETE_SUBJECT ->
          value
              .map(each -> softDeleteUpTo(state, key.subject(), SchemaRecord.versionIn(each)))
              .orElse(state);
      default -> value.isPresent() ? removeSoftDeleted(state, key.subject()) : state;
    };
  }

  private Registry withConfig(Registry state, RecordKey.OfSubject key, Optional<JsonObject> value) {
    Registry after = state.withConfigs(state.configs().with(key.subject(), value.map(Config::new)));
    List<String> fields = value.map(Config::new).map(Config::unsupportedFields).orElse(List.of());
    return fields.isEmpty()
        ? after
        : markPartlySupported(
            after,
            key,
            "This registry cannot apply the config's %s. Change that with PUT /config: null removes"
                    .formatted(String.join(", ", fields))
                + " a field.");
  }

  private Registry withMode(Registry state, RecordKey.OfSubject key, Optional<JsonObject> value) {
    Optional<String> mode = value.flatMap(each -> each.string("mode"));
    Registry after = state.withModes(state.modes().with(key.subject(), mode));
    return mode.filter(name -> Mode.named(name).isEmpty())
        .map("The mode %s is treated as READONLY. Set another one with PUT /mode."::formatted)
        .map(reason -> markPartlySupported(after, key, reason))
        .orElse(after);
  }

  private static Registry softDeleteUpTo(Registry state, String subject, int last) {
    SchemaIndex after = state.index();
    for (SchemaVersion each : state.index().versionsNewestFirst(subject, false).toList()) {
      after = each.version() <= last ? after.with(each.asDeleted()) : after;
    }
    return state.with(after);
  }

  /**
   * Applies a CLEAR_SUBJECT record, which removes the soft-deleted versions of a subject or
   * context. An empty subject means all contexts.
   */
  private static Registry removeSoftDeleted(Registry state, String subject) {
    Subject scope =
        subject.isEmpty() ? new Subject(Subject.GLOBAL_CONTEXT, "") : Subject.of(subject);
    Registry after = state;
    for (SchemaVersion each : state.index().versionsInScope(scope, true).toList()) {
      if (each.isDeleted()) {
        after =
            after
                .with(after.index().without(each.key()))
                .with(after.unsupported().without(SchemaRecord.keyOf(each.key())));
      }
    }
    return after;
  }

  private Registry rememberKeySpelling(RecordKey key, Registry state) {
    String ownKey = key.text();
    return record.key().equals(ownKey)
        ? state
        : state.withSpellings(
            state.otherKeys().with(ownKey, record.value().map(_ -> record.key())));
  }

  private Registry applySignature(Registry state, JsonObject signature) {
    boolean isInPlace = signature.number("offset").equals(Optional.of(offset));
    return state.withHighestIdAndSigner(
        signature.integer("highestId").orElse(0),
        signature.string("barnabasCluster").filter(_ -> isInPlace));
  }
}
