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
 * Parses the schemas of one request with their references, and bounds that work. For one thread.
 */
public final class SchemaParser {
  /** The text that one request may have parsed, which takes a few seconds. */
  private static final long MAX_CHARACTERS = 16 << 20;

  /** Each parse counts as at least so much. */
  private static final int MIN_CHARACTERS = 1_000;

  private final SchemaIndex index;
  private final NormalForms normalForms;
  private final Map<SchemaContent, UUID> hashes = new HashMap<>();
  private long parsedCharacters;

  public SchemaParser(SchemaIndex index, NormalForms normalForms) {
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
          .of(version, () -> normalized(content, stored(content)).hash())
          .equals(hashes.computeIfAbsent(normalized, this::chargedHash));
    } catch (RestException _) {
      return false;
    }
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
    charge(
        MIN_CHARACTERS
            + content.text().length()
            + references.stream().mapToLong(each -> each.text().length()).sum());
    return valid(
        () ->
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
