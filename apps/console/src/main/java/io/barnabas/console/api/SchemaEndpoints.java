package io.barnabas.console.api;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.schemas.SchemaDiff;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.schemas.SubjectList;
import io.barnabas.admin.schemas.SubjectView;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.schemas.UnsupportedRecords;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The API endpoints that show schema subjects and check new versions for compatibility. Subject
 * names are never in the URL path, because they may be any text.
 */
final class SchemaEndpoints {
  private static final int DEFAULT_SUBJECTS = 50;
  private static final int MAX_SUBJECTS = 200;

  record Listing(Optional<String> contains, OptionalInt from, OptionalInt limit) {}

  record One(String subject, OptionalInt version, OptionalInt against) {}

  record Trial(
      String subject,
      SchemaType type,
      @Endpoint.LongText String schema,
      List<SchemaText.Reference> references) {}

  /**
   * The result of checking a candidate schema for compatibility.
   *
   * @param changes the differences from the subject's latest version
   */
  record TrialResult(@Json.Inline Subjects.Verdict verdict, List<SchemaDiff.Line> changes) {}

  private SchemaEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/subjects",
            "A page of the schema registry's subjects, each with its latest version.",
            Listing.class,
            SubjectList.class,
            SchemaEndpoints::list),
        Endpoint.state(
            "/subjects/unsupported",
            "The records of _schemas that the built-in registry does not fully serve.",
            Endpoint.NoInput.class,
            UnsupportedRecords.class,
            (caller, _) ->
                new Subjects(caller.reports())
                    .unsupported()
                    .orElse(new UnsupportedRecords(0, List.of()))),
        Endpoint.state(
            "/subject",
            "A subject's versions, and one of them with its differences from another.",
            One.class,
            SubjectView.class,
            (caller, in) ->
                SubjectView.read(
                    new Subjects(caller.reports()), in.subject(), in.version(), in.against())),
        new Endpoint<>(
            Endpoint.Method.POST,
            "/subject/trial",
            Endpoint.Kind.STATE,
            "Whether a schema could be registered as a subject's next version. Changes nothing.",
            Trial.class,
            TrialResult.class,
            (Endpoint.Handler<Trial, TrialResult>) SchemaEndpoints::trial));
  }

  private static SubjectList list(Caller caller, Listing in) {
    int from = in.from().orElse(0);
    int limit = in.limit().orElse(DEFAULT_SUBJECTS);
    if (from < 0 || limit < 1 || limit > MAX_SUBJECTS) {
      throw new InvalidArgumentException(
          "A page begins at 0 or later, and has 1 to %s subjects.".formatted(MAX_SUBJECTS));
    }
    return SubjectList.readIfAny(
        new Subjects(caller.reports()), in.contains().orElse(""), from, limit);
  }

  private static TrialResult trial(Caller caller, Trial in) {
    Subjects registry = new Subjects(caller.reports());
    SchemaText tried = new SchemaText(in.schema(), Optional.of(in.type()), in.references());
    return new TrialResult(
        registry.checkCompatibility(in.subject(), tried),
        registry.latest(in.subject()).map(it -> SchemaDiff.of(it.text(), tried)).orElse(List.of()));
  }
}
