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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Parses the schemas of one request with their references, and bounds that work and its heap. For
 * one thread.
 */
public final class SchemaParser {
  /** The maximum amount of schema text that one request may parse, which takes a few seconds. */
  private static final long MAX_CHARACTERS = 16 << 20;

  /**
   * The maximum text of metadata and rules that a request may process on a thread that must not
   * parse schemas.
   */
  private static final long MAX_QUICK_CHARACTERS = 128 << 10;

  /** The fixed cost, in characters, that is charged for each parse in addition to its text. */
  private static final int MIN_CHARACTERS = 1_000;

  /**
   * A request that needs at most this much heap is always granted it, so that serializers keep
   * working when other heap shares have borrowed everything. Only three threads parse, which bounds
   * the excess.
   */
  private static final int SMALL_BYTES = 4 << 20;

  /** The request needs a parsed schema, and the calling thread must not spend that much time. */
  public static final class ParsingNeededException extends RuntimeException {
    private ParsingNeededException() {
      super(null, null, false, false);
    }
  }

  private final SchemaIndex index;
  private final NormalForms normalForms;
  private final HeapLease heap;
  private final boolean mayParse;
  private long parsedCharacters;

  /**
   * Creates a parser for one request.
   *
   * @param mayParse if false, any attempt to parse throws a {@link ParsingNeededException}
   */
  public SchemaParser(
      SchemaIndex index, NormalForms normalForms, HeapLease heap, boolean mayParse) {
    this.heap = heap;
    this.index = index;
    this.normalForms = normalForms;
    this.mayParse = mayParse;
  }

  /**
   * Parses a newly submitted schema with full validation, but tolerates the flaws that the
   * subject's latest version already has.
   */
  Schema parseStrictly(String context, SchemaContent content, Optional<SchemaVersion> latest) {
    List<Referenced> references = resolveReferencesAndReserve(context, content);
    Supplier<Optional<Schema>> earlier =
        () -> latest.flatMap(each -> unlessInvalid(() -> parseStored(context, each.content())));
    return rejectIfInvalid(
        () -> Schemas.parse(content.type(), content.text(), references, earlier));
  }

  /**
   * Parses a stored or imported schema leniently, accepting what another registry may have
   * accepted.
   */
  Schema parseStored(String context, SchemaContent content) {
    List<Referenced> references = resolveReferencesAndReserve(context, content);
    return rejectIfInvalid(() -> Schemas.parseStored(content.type(), content.text(), references));
  }

  /**
   * Returns the first of the versions whose schema equals the given content in the given canonical
   * form. Invalid stored schemas are skipped.
   */
  Optional<SchemaVersion> firstWithSameForm(
      SchemaForm form, String context, SchemaContent content, List<SchemaVersion> versions) {
    Optional<UUID> wanted = Optional.of(hash(form, context, content));
    for (SchemaVersion each : versions) {
      // Keep half of the parsing budget for the compatibility check. Older versions then match only
      // by their exact text.
      if (parsedCharacters > MAX_CHARACTERS / 2) {
        break;
      }
      if (unlessInvalid(() -> normalForms.of(form, each, () -> hash(form, context, each.content())))
          .equals(wanted)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /** Why a stored schema cannot be compared or decoded; empty if it can. */
  Optional<String> flawOf(String context, SchemaContent content) {
    try {
      var _ = runAndReleaseHeap(() -> parseStored(context, content));
      return Optional.empty();
    } catch (RestException e) {
      if (e.code() != ErrorCode.INVALID_SCHEMA && e.code() != ErrorCode.SCHEMA_TOO_LARGE) {
        throw e;
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  long parsedCharacters() {
    return parsedCharacters;
  }

  private static <T> Optional<T> unlessInvalid(Supplier<T> parsing) {
    try {
      return Optional.of(parsing.get());
    } catch (RestException e) {
      // A temporary lack of heap must not count as a mismatch, or the same schema would be
      // registered twice.
      if (e.code() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private UUID hash(SchemaForm form, String context, SchemaContent content) {
    return runAndReleaseHeap(
            () -> form.of(content.withoutContract(), parseStored(context, content)))
        .hash();
  }

  SchemaContent normalForm(String context, SchemaContent content) {
    return runAndReleaseHeap(
        () -> SchemaForm.NORMALIZED.of(content, parseStored(context, content)));
  }

  /** Runs a comparison, and then gives back the heap of the schemas that it has parsed. */
  <T> T runComparison(Supplier<T> comparison) {
    return runAndReleaseHeap(() -> {
      reserveHeap(SchemaLimits.COMPARISON_BYTES);
      return comparison.get();
    });
  }

  private <T> T runAndReleaseHeap(Supplier<T> work) {
    long before = heap.heldBytes();
    try {
      return work.get();
    } finally {
      heap.giveBack(heap.heldBytes() - before);
    }
  }

  private void reserveHeap(long bytes) {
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

  /**
   * Adds this many characters to the request's parsing budget, and throws if the budget is
   * exceeded.
   */
  void charge(long characters) {
    parsedCharacters += characters;
    if (!mayParse && parsedCharacters > MAX_QUICK_CHARACTERS) {
      throw new ParsingNeededException();
    }
    if (parsedCharacters > MAX_CHARACTERS) {
      throw ErrorCode.INVALID_REQUEST.because(
          "This request would parse more than %s characters of schemas. Delete old versions, or set"
              + " a compatibility level that is not transitive.",
          MAX_CHARACTERS);
    }
  }

  /** Returns the schema's references, and counts the work and the heap for parsing it. */
  private List<Referenced> resolveReferencesAndReserve(String context, SchemaContent content) {
    if (!mayParse) {
      throw new ParsingNeededException();
    }
    Map<String, Referenced> resolved = new LinkedHashMap<>();
    resolve(context, content, new HashSet<>(), resolved);
    List<Referenced> references = List.copyOf(resolved.values());
    charge(MIN_CHARACTERS + SchemaLimits.characters(content.text(), references));
    reserveHeap(
        rejectIfInvalid(() -> Schemas.heapBytes(content.type(), content.text(), references)));
    return references;
  }

  /**
   * Runs an operation on a parsed schema, and turns an {@link InvalidSchemaException} into an
   * INVALID_SCHEMA error. Even a valid schema can exceed a limit when it is converted to another
   * form.
   */
  static <T> T rejectIfInvalid(Supplier<T> form) {
    try {
      return form.get();
    } catch (InvalidSchemaException e) {
      throw ErrorCode.INVALID_SCHEMA.because("%s", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Collects a schema's direct and indirect references into {@code resolved}, each after its own
   * dependencies. If several have the same name, the first is used.
   */
  private void resolve(
      String context, SchemaContent content, Set<String> seen, Map<String, Referenced> resolved) {
    for (Reference each : content.references()) {
      if (seen.add(each.name())) {
        if (seen.size() > SchemaLimits.MAX_REFERENCES) {
          throw ErrorCode.INVALID_SCHEMA.because(
              "A schema may have at most %s references, with those of its references.",
              SchemaLimits.MAX_REFERENCES);
        }
        SchemaVersion target =
            index.version(each.target(context)).orElseThrow(() -> missingReferenceError(each));
        resolve(target.context(), target.content(), seen, resolved);
        resolved.put(each.name(), new Referenced(each.name(), target.content().text()));
      }
    }
  }

  static RestException missingReferenceError(Reference reference) {
    return ErrorCode.INVALID_SCHEMA.because(
        "The reference '%s' names version %s of the subject '%s', which does not exist. Register it"
            + " first.",
        reference.name(), reference.version(), reference.subject());
  }
}
