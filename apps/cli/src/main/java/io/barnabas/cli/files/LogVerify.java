package io.barnabas.cli.files;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.FileKind;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.journal.JournalContent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;

/** {@code barnabas log verify}. */
@Command(
    name = "verify",
    description = {
      "Compare the files with their checksums and with each other, and name the"
          + " damaged parts.",
      "The exit code is 0 if nothing is damaged, else 1."
    })
final class LogVerify extends FilesCommand {
  @Override
  boolean run(List<Path> named, Output out) throws IOException {
    Inspection inspection = new Inspection(disk(), damage -> show(damage, out));
    Set<Path> withJournal = new LinkedHashSet<>();
    for (Path path : expanded(named)) {
      if (disk().isDirectory(path)) {
        inspection.folder(path);
        withJournal.add(path);
      } else {
        inspection.file(path);
        if (FileKind.of(path).equals(Optional.of(FileKind.JOURNAL))) {
          // A journal can only be checked as a whole.
          withJournal.add(path.resolveSibling(".").normalize());
        }
      }
    }
    Inspection.Totals totals = inspection.totals();
    long damaged = totals.damaged();
    for (Path directory : withJournal) {
      damaged += isJournalWhole(directory, out) ? 0 : 1;
    }
    if (out.isJson()) {
      out.json(json(totals, damaged));
    } else {
      out.line(
          "%s with %s, %s, %s of batches: %s."
              .formatted(
                  Amounts.count(totals.files(), "file"),
                  batches(totals.batches()),
                  Amounts.count(totals.records(), "record"),
                  Amounts.bytes(totals.bytes()),
                  damaged == 0
                      ? "nothing is damaged"
                      : Amounts.count(damaged, "place") + " damaged"));
    }
    return damaged == 0;
  }

  private boolean isJournalWhole(Path directory, Output out) throws IOException {
    Optional<String> lacking = JournalContent.corruption(disk(), directory);
    if (lacking.isPresent()) {
      String what = "has a corrupt journal: " + lacking.get();
      if (out.isJson()) {
        out.json(json(new Corruption(directory, 0, -1, -1, -1, what)));
      } else {
        out.line(directory.resolve("journal.*") + ": " + lacking.get());
      }
    }
    return lacking.isEmpty();
  }

  private static String batches(long count) {
    return Amounts.count(count) + (count == 1 ? " batch" : " batches");
  }

  private static void show(Corruption damage, Output out) {
    if (out.isJson()) {
      out.json(json(damage));
    } else {
      out.line(damage.file() + ": " + damage.sentence());
    }
  }

  private static Map<String, Object> json(Inspection.Totals totals, long damaged) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", "totals");
    json.put("files", totals.files());
    json.put("batches", totals.batches());
    json.put("records", totals.records());
    json.put("bytes", totals.bytes());
    json.put("damaged", damaged);
    return json;
  }
}
