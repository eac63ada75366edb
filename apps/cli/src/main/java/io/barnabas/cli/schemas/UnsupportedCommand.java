package io.barnabas.cli.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.schemas.UnsupportedRecords;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.text.Output;
import io.barnabas.reports.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "unsupported",
    description = {
      "List the records in _schemas, written by another registry, that the"
          + " built-in registry does not fully support, and the schemas that it cannot"
          + " parse. Check this before you promote or take over the topic.",
      "The exit code is 3 if there are any."
    })
final class UnsupportedCommand extends SchemasCommand.WithRegistry {
  private static final int SOME = 3;

  private record Result(
      @Json.Inline UnsupportedRecords found, List<Subjects.Unparsable> unparsable) {}

  @Option(
      names = "--discard",
      paramLabel = "OFFSET",
      description =
          "Delete the skipped record at this offset, or accept that its version is"
              + " only partly supported.")
  private @Nullable Long offset;

  @Mixin private Confirmation confirmation = new Confirmation();
  private boolean hasFound;

  @Override
  void run(Subjects registry, Output out) {
    UnsupportedRecords found =
        registry
            .unsupported()
            .orElseThrow(() ->
                new AdminException(
                    "This needs the built-in registry: set schema.registry.listener on all"
                        + " brokers, and upgrade those of an earlier release."));
    if (offset != null) {
      discard(offset, found, registry, out);
      return;
    }
    Result result = new Result(found, registry.unparsable());
    hasFound = found.count() > 0 || !result.unparsable().isEmpty();
    out.show(result, () -> print(result, out));
  }

  private void print(Result result, Output out) {
    UnsupportedRecords found = result.found();
    if (!hasFound) {
      out.line("The registry serves all records of _schemas.");
    }
    for (UnsupportedRecords.Entry each : found.records()) {
      out.line(each.sentences());
      out.line("  Key: " + each.key());
    }
    found.aboutUnlisted().ifPresent(out::line);
    result.unparsable().forEach(each -> out.line(each.sentences()));
  }

  private void discard(long chosen, UnsupportedRecords found, Subjects registry, Output out) {
    confirmation.askIfNeeded(
        out,
        found.records().stream()
            .filter(it -> it.offset() == chosen)
            .map(UnsupportedRecords.Entry::sentences)
            .findFirst()
            .orElse("The record at offset %s is not among the listed ones.".formatted(chosen)));
    UnsupportedRecords.Entry done = registry.discardUnsupportedRecord(chosen);
    out.show(
        done,
        (done.isSkipped()
                ? "Deleted the record at offset %s of _schemas."
                : "Accepted that the record at offset %s of _schemas is served in part.")
            .formatted(chosen));
  }

  @Override
  protected int exitCode() {
    return hasFound ? SOME : 0;
  }
}
