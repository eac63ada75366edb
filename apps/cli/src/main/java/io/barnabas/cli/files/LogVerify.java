package io.barnabas.cli.files;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.FileKind;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.journal.JournalContent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;

@Command(
    name = "verify",
    description = {
      "Verify the files' checksums and their consistency with each other, and"
          + " report the corrupt parts.",
      "The exit code is 0 if nothing is corrupt, else 1."
    })
final class LogVerify extends FilesCommand {
  @Override
  boolean run(List<Path> named, Output out) throws IOException {
    Inspection inspection =
        new Inspection(
            disk(), damage -> show(damage, damage.file() + ": " + damage.sentence(), out));
    Set<Path> withJournal = new LinkedHashSet<>();
    for (Path path : expandDataDirectories(named)) {
      if (disk().isDirectory(path)) {
        inspection.inspectFolder(path);
        withJournal.add(path);
      } else {
        inspection.inspectFile(path);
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
    out.show(
        new Summary(
            "totals", totals.files(), totals.batches(), totals.records(), totals.bytes(), damaged),
        "%s with %s, %s, %s of batches: %s."
            .formatted(
                Amounts.count(totals.files(), "file"),
                batches(totals.batches()),
                Amounts.count(totals.records(), "record"),
                Amounts.bytes(totals.bytes()),
                damaged == 0
                    ? "nothing is corrupt"
                    : Amounts.count(damaged, "place") + " corrupt"));
    return damaged == 0;
  }

  private boolean isJournalWhole(Path directory, Output out) throws IOException {
    Optional<String> lacking = JournalContent.findCorruption(disk(), directory);
    if (lacking.isPresent()) {
      String what = "has a corrupt journal: " + lacking.get();
      show(
          new Corruption(directory, 0, -1, -1, -1, what),
          directory.resolve("journal.*") + ": " + lacking.get(),
          out);
    }
    return lacking.isEmpty();
  }

  private static String batches(long count) {
    return Amounts.count(count) + (count == 1 ? " batch" : " batches");
  }

  private record Summary(
      String type, long files, long batches, long records, long bytes, long damaged) {}
}
