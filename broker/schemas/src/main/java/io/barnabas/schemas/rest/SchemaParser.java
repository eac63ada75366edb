package io.barnabas.schemas.rest;

import io.barnabas.formats.Schemas;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.schemas.state.Reference;
import io.barnabas.schemas.state.SchemaContent;
import io.barnabas.schemas.state.SchemaIndex;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.world.heap.HeapLease;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Parses the schemas of one request with their references, and bounds that work and its heap. For
 * one thread.
 */
public final class SchemaParser {
  /** The text that one request may have parsed, which takes a few seconds. */
  private static final long MAX_CHARACTERS = 16 << 20;

  /** Each parse counts as at least so much. */
  private static final int MIN_CHARACTERS = 1_000;

  /** Serializers go on while other shares have borrowed all. Only three threads parse. */
  private static final int SMALL_BYTES = 4 << 20;

  private final SchemaIndex index;
  private final NormalForms normalForms;
  private final HeapLease heap;
  private final Map<SchemaContent, UUID> hashes = new HashMap<>();
  private long parsedCharacters;

  public SchemaParser(SchemaIndex index, NormalForms normalForms, HeapLease heap) {
    this.heap = heap;
    this.index = index;
    this.normalForms = normalForms;
  }

  /** Applies all rules for a new schema. */
  Schema strictly(SchemaContent content) {
    return parse(content, true);
  }

  /** Takes what another registry may have accepted. */
  Schema stored(SchemaContent content) {
    return parse(content, false);
  }

  /** Whether a version has this normalized form. False if the version cannot be parsed. */
  boolean hasNormalForm(SchemaVersion version, SchemaContent normalized) {
    SchemaContent content = version.content();
    // Half is left for the compatibility check. The older versions then match only by their text.
    if (parsedCharacters > MAX_CHARACTERS / 2) {
      return false;
    }
    try {
      return normalForms
          .of(version, () -> normalForm(content).hash())
          .equals(hashes.computeIfAbsent(normalized, this::chargedHash));
    } catch (RestException e) {
      // A busy moment must not make a second version of the same schema.
      if (e.code() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return false;
    }
  }

  SchemaContent normalForm(SchemaContent content) {
    return briefly(() -> normalized(content, stored(content)));
  }

  /** Runs a comparison, and then gives back the heap of the schemas that it has parsed. */
  <T> T comparing(Supplier<T> comparison) {
    return briefly(() -> {
      take(SchemaLimits.COMPARISON_BYTES);
      return comparison.get();
    });
  }

  private <T> T briefly(Supplier<T> work) {
    long before = heap.heldBytes();
    try {
      return work.get();
    } finally {
      heap.giveBack(heap.heldBytes() - before);
    }
  }

  private void take(long bytes) {
    long neededBytes = heap.heldBytes() + bytes;
    if (neededBytes <= SMALL_BYTES) {
      heap.take(bytes);
    } else if (!heap.tryTake(bytes)) {
      throw refusal(neededBytes);
    }
  }

  private RestException refusal(long neededBytes) {
    return neededBytes > heap.maxBytes()
        ? ErrorCode.SCHEMA_TOO_LARGE.because(
            "This request may need %s MiB of heap for its schemas, and a broker has %s MiB for"
                + " that. Make the schema smaller, or give the brokers a larger heap.",
            Math.ceilDiv(neededBytes, 1 << 20), heap.maxBytes() >> 20)
        : ErrorCode.UNAVAILABLE.because("The heap has no space for another schema now. Try again.");
  }

  private UUID chargedHash(SchemaContent content) {
    parsedCharacters += content.text().length();
    return content.hash();
  }

  /** Counts work on so much text, and refuses the request once it has had its share. */
  void charge(long characters) {
    parsedCharacters += characters;
    if (parsedCharacters > MAX_CHARACTERS) {
      throw ErrorCode.INVALID_REQUEST.because(
          "This request would parse more than %s characters of schemas. Delete old versions, or set"
              + " a compatibility level that is not transitive.",
          MAX_CHARACTERS);
    }
  }

  static SchemaContent normalized(SchemaContent content, Schema parsed) {
    return content.with(
        valid(parsed::normalized),
        content.references().stream().sorted(Comparator.comparing(Reference::name)).toList());
  }

  private Schema parse(SchemaContent content, boolean isStrict) {
    Map<String, Referenced> resolved = new LinkedHashMap<>();
    resolve(content, new HashSet<>(), resolved);
    List<Referenced> references = List.copyOf(resolved.values());
    charge(MIN_CHARACTERS + SchemaLimits.characters(content.text(), references));
    take(valid(() -> Schemas.heapBytes(content.type(), content.text(), references)));
    return valid(() ->
        isStrict
            ? Schemas.parse(content.type(), content.text(), references)
            : Schemas.parseStored(content.type(), content.text(), references));
  }

  /** Another form of a valid schema can still exceed a limit. */
  static <T> T valid(Supplier<T> form) {
    try {
      return form.get();
    } catch (InvalidSchemaException e) {
      throw ErrorCode.INVALID_SCHEMA.because("%s", String.valueOf(e.getMessage()));
    }
  }

  /** Adds each reference after those that it needs. Of several with one name, the first counts. */
  private void resolve(SchemaContent content, Set<String> seen, Map<String, Referenced> resolved) {
    for (Reference each : content.references()) {
      if (seen.add(each.name())) {
        if (seen.size() > SchemaLimits.MAX_REFERENCES) {
          throw ErrorCode.INVALID_SCHEMA.because(
              "A schema may have at most %s references, with those of its references.",
              SchemaLimits.MAX_REFERENCES);
        }
        SchemaContent target =
            index.version(each.target()).orElseThrow(() -> missing(each)).content();
        resolve(target, seen, resolved);
        resolved.put(each.name(), new Referenced(each.name(), target.text()));
      }
    }
  }

  static RestException missing(Reference reference) {
    return ErrorCode.INVALID_SCHEMA.because(
        "The reference '%s' names version %s of the subject '%s', which does not exist. Register it"
            + " first.",
        reference.name(), reference.version(), reference.subject());
  }
}
