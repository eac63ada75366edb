package io.barnabas.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpressionFactory;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.Steps;
import java.util.Locale;
import java.util.Optional;

/** Validates schemas and values with the library, which may fetch nothing, in counted steps. */
final class JsonValidator {
  private static final int MAX_STEPS = 500_000;
  private static final int STEPS_PER_CHARACTER = 4;
  private static final int MAX_META_STEPS = 5_000_000;

  /**
   * The steps charged for each validation error, which stays in the heap until the end unless a
   * later alternative fits.
   */
  private static final int ERROR_STEPS = 20;

  /**
   * The drafts' meta-schemas, which are loaded from the validator library's jar when first needed.
   */
  private static final SchemaRegistry META_SCHEMAS =
      SchemaRegistry.withDefaultDialect(
          SpecificationVersion.DRAFT_7, it -> it.schemaRegistryConfig(config().build()));

  private final Bundle bundle;

  JsonValidator(Bundle bundle) {
    this.bundle = bundle;
  }

  private static SchemaRegistryConfig.Builder config() {
    return SchemaRegistryConfig.builder()
        .locale(Locale.ROOT)
        .pathType(PathType.JSON_PATH)
        .formatAssertionsEnabled(false)
        .preloadSchema(false);
  }

  private static SpecificationVersion version(Draft draft) {
    return SpecificationVersion.valueOf(draft.name());
  }

  /**
   * Checks a schema against its draft's meta-schema.
   *
   * @throws InvalidSchemaException if it does not fit
   */
  static void checkSchema(JsonNode schema) {
    Schema meta =
        META_SCHEMAS.getSchema(SchemaLocation.of(version(Draft.of(schema)).getDialectId()));
    Optional<String> error;
    try {
      error = firstError(meta, schema, new Steps(MAX_META_STEPS));
    } catch (Steps.ExhaustedException e) {
      throw new InvalidSchemaException("The JSON Schema has too many parts, or too many errors.");
    }
    if (error.isPresent()) {
      throw new InvalidSchemaException("The JSON Schema is invalid: " + error.get() + ".");
    }
  }

  /**
   * Checks a value. The keyword {@code format} is only an annotation.
   *
   * @throws MismatchException if it does not fit, or cannot be checked
   */
  void check(JsonNode value, int characters) {
    Steps steps = new Steps(MAX_STEPS + (long) STEPS_PER_CHARACTER * characters);
    Optional<String> error;
    try {
      error = firstError(compile(steps), value, steps);
    } catch (Steps.ExhaustedException | StackOverflowError e) {
      throw new MismatchException("it takes too many steps to check against its schema");
    } catch (MismatchException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MismatchException("its schema cannot check it: " + e.getMessage());
    }
    if (error.isPresent()) {
      throw new MismatchException(error.get());
    }
  }

  /**
   * Builds a validator that counts its work in the given steps and can fetch nothing. The library
   * compiles only the parts that a value reaches.
   */
  private Schema compile(Steps steps) {
    Patterns patterns = new Patterns(steps);
    RegularExpressionFactory expressions =
        regex ->
            text ->
                patterns
                    .finds(regex, text)
                    .orElseThrow(() ->
                        new MismatchException(
                            "its schema has a pattern that RE2 cannot run: " + regex));
    return SchemaRegistry.withDialect(
            Dialect.builder(Specification.getDialect(version(bundle.draft())))
                .keyword(new CountingKeyword(steps))
                .build(),
            it ->
                it.schemaLoader(loader -> loader.allow(_ -> false))
                    .schemaRegistryConfig(config().regularExpressionFactory(expressions).build()))
        .getSchema(bundle.document());
  }

  private static Optional<String> firstError(Schema schema, JsonNode value, Steps steps) {
    ExecutionContext context = new CountingContext(steps);
    schema.validate(context, value);
    return context.getErrors().stream()
        .findFirst()
        .map(error -> error.getInstanceLocation() + ": " + error.getMessage());
  }

  private static final class CountingContext extends ExecutionContext {
    private final Steps steps;

    CountingContext(Steps steps) {
      super(ExecutionConfig.builder().locale(Locale.ROOT).formatAssertionsEnabled(false).build());
      this.steps = steps;
    }

    /**
     * Charges steps for a keyword. The validator library calls this before it evaluates each
     * keyword.
     */
    @Override
    public void evaluationPathAddLast(String token) {
      Schema current = getEvaluationSchema().peekLast();
      steps.consume(1L + (current == null ? 0 : current.getSchemaNode().path(token).size() / 4));
      super.evaluationPathAddLast(token);
    }

    @Override
    public void addError(com.networknt.schema.Error error) {
      steps.consume(ERROR_STEPS);
      super.addError(error);
    }
  }
}
