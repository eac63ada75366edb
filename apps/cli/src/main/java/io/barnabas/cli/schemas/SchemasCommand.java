package io.barnabas.cli.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.schemas.SchemaContext;
import io.barnabas.admin.schemas.SchemaDiff;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.schemas.SubjectList;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.SubjectView;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.formats.schema.SchemaType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "schemas",
    description = "List, compare, check, register and delete the schemas of the schema registry.",
    subcommands = {
      SchemasCommand.Show.class,
      SchemasCommand.Describe.class,
      SchemasCommand.Get.class,
      SchemasCommand.Diff.class,
      SchemasCommand.Check.class,
      SchemasCommand.Register.class,
      SchemasCommand.Compatibility.class,
      SchemasCommand.Delete.class,
      UnsupportedCommand.class
    })
public final class SchemasCommand extends CommandGroup {
  private static OptionalInt number(@Nullable Integer given) {
    return given == null ? OptionalInt.empty() : OptionalInt.of(given);
  }

  abstract static class WithRegistry extends ClientCommand {
    abstract void run(Subjects registry, Output out);

    @Override
    protected final void run(ClientFactory cluster, Output out) {
      try (Reports reports = cluster.reports()) {
        run(new Subjects(reports), out);
      }
    }
  }

  @Command(name = "list", description = "List the subjects, each with its latest version.")
  static final class Show extends WithRegistry {
    @Option(
        names = "--contains",
        paramLabel = "TEXT",
        description = "Only subjects with this text in their name.")
    private String contains = "";

    @Override
    void run(Subjects registry, Output out) {
      List<SubjectList.Row> rows =
          SubjectList.read(registry, contains, 0, Integer.MAX_VALUE).subjects();
      Table table = new Table("SUBJECT", "TYPE", ">VERSION", ">ID");
      rows.forEach(row -> table.add(row.subject(), row.type(), row.version(), row.id()));
      out.show(
          rows,
          table,
          contains.isEmpty() ? "There are no subjects that you may see." : "No subject matches.");
    }
  }

  @Command(
      name = "describe",
      description = "Show a subject's versions and its compatibility level.")
  static final class Describe extends WithRegistry {
    private record Description(String subject, String level, List<SubjectVersion> versions) {}

    @Parameters(paramLabel = "SUBJECT", description = "The subject.")
    private String subject = "";

    @Override
    void run(Subjects registry, Output out) {
      String found = registry.version(subject, OptionalInt.empty()).subject();
      List<SubjectVersion> versions =
          registry.versions(found).stream()
              .map(each -> registry.version(found, OptionalInt.of(each)))
              .toList();
      Description view =
          new Description(found, registry.compatibilityLevel(Optional.of(found)), versions);
      Table table = new Table(">VERSION", ">ID", "TYPE", "REFERENCES", "CONTRACT");
      for (SubjectVersion each : versions) {
        List<String> references =
            each.references().stream()
                .map(it -> it.name() + "=" + it.subject() + ":" + it.version())
                .toList();
        table.add(each.version(), each.id(), each.type(), references, each.contract().parts());
      }
      out.show(
          view,
          () -> {
            if (!found.equals(subject)) {
              out.line("%s stands for %s.".formatted(subject, found));
            }
            out.line("%s has the compatibility level %s.".formatted(found, view.level()));
            out.line(table);
          });
    }
  }

  @Command(name = "get", description = "Print a version's schema, or the schema with an ID.")
  static final class Get extends WithRegistry {
    private record OfId(
        int id, SchemaType type, List<SchemaText.Reference> references, String schema) {}

    @Parameters(arity = "0..1", paramLabel = "SUBJECT", description = "The subject.")
    private @Nullable String subject;

    @Option(
        names = "--version",
        paramLabel = "N",
        description = "The version to print. Default: the latest.")
    private @Nullable Integer version;

    @Option(names = "--id", paramLabel = "N", description = "A schema's ID, instead of a subject.")
    private @Nullable Integer id;

    @Option(
        names = "--context",
        paramLabel = "CONTEXT",
        description = "With --id: the context that has the ID, such as .eu.")
    private @Nullable String context;

    @Override
    void run(Subjects registry, Output out) {
      if (context != null && id == null) {
        throw new InvalidArgumentException(
            "The option --context needs --id. A subject names its context, as in"
                + " :.eu:orders-value.");
      }
      if (subject != null && id == null) {
        SubjectVersion found = registry.version(subject, number(version));
        out.show(found, () -> print(found.text(), out));
      } else if (subject == null && id != null && version == null) {
        SchemaText found =
            registry.byId(id, Optional.ofNullable(context).map(SchemaContext::named));
        out.show(
            new OfId(id, found.type(), found.references(), found.schema()),
            () -> print(found, out));
      } else {
        throw new InvalidArgumentException("Name either a subject, or an ID with --id.");
      }
    }

    private static void print(SchemaText schema, Output out) {
      out.bytes((schema.indented().stripTrailing() + "\n").getBytes(UTF_8));
    }
  }

  @Command(name = "diff", description = "Show how two versions of a subject differ.")
  static final class Diff extends WithRegistry {
    private record Difference(String subject, int from, int to, List<SchemaDiff.Line> changes) {}

    @Parameters(paramLabel = "SUBJECT", description = "The subject.")
    private String subject = "";

    @Option(
        names = "--from",
        paramLabel = "N",
        description = "The older version. Default: the version before --to.")
    private @Nullable Integer from;

    @Option(
        names = "--to",
        paramLabel = "N",
        description = "The newer version. Default: the latest version.")
    private @Nullable Integer to;

    @Override
    void run(Subjects registry, Output out) {
      SubjectView found = SubjectView.read(registry, subject, number(to), number(from));
      int later = found.shown().version();
      int earlier =
          found
              .against()
              .orElseThrow(() ->
                  new AdminException("%s has no version before %s.".formatted(subject, later)));
      Difference view = new Difference(subject, earlier, later, found.changes());
      out.show(view, () -> print(view, out));
    }

    private static void print(Difference view, Output out) {
      out.line(
          (view.changes().isEmpty() ? "Versions %s and %s are the same." : "From version %s to %s:")
              .formatted(view.from(), view.to()));
      for (SchemaDiff.Line line : view.changes()) {
        out.line(
            switch (line.kind()) {
              case SAME -> "  " + line.text();
              case ADDED -> "+ " + line.text();
              case REMOVED -> "- " + line.text();
              case SKIPPED -> "@ " + line.text();
            });
      }
    }
  }

  @Command(
      name = "check",
      description =
          "Check whether a schema could be registered as a subject's next version."
              + " The exit code is 1 if not.")
  static final class Check extends WithRegistry {
    @Mixin private SchemaFile file = new SchemaFile();
    private boolean isCompatible;

    @Override
    void run(Subjects registry, Output out) {
      Subjects.Verdict verdict = registry.checkCompatibility(file.subject(), file.read(registry));
      isCompatible = verdict.isCompatible();
      out.show(
          verdict,
          () -> {
            out.line(
                "The schema is %s with %s, whose level is %s."
                    .formatted(
                        isCompatible ? "compatible" : "not compatible",
                        file.subject(),
                        verdict.level()));
            if (isCompatible && !verdict.hasVersions()) {
              out.line("That subject has no versions, so nothing was compared. Is its name right?");
            }
            verdict.problems().forEach(problem -> out.line("- " + problem));
          });
    }

    @Override
    protected int exitCode() {
      return isCompatible ? 0 : 1;
    }
  }

  @Command(
      name = "register",
      description =
          "Register a schema as a subject's next version, unless the subject already" + " has it.")
  static final class Register extends WithRegistry {
    @Mixin private SchemaFile file = new SchemaFile();

    @Option(names = "--normalize", description = "Store the schema in its normalized form.")
    private boolean normalizes;

    @Override
    void run(Subjects registry, Output out) {
      SubjectVersion added = registry.register(file.subject(), file.read(registry), normalizes);
      out.show(
          added,
          "The schema is version %s of %s, with the ID %s."
              .formatted(added.version(), added.subject(), added.id()));
    }
  }

  @Command(
      name = "compatibility",
      description =
          "Show or set the compatibility level of a subject, or the default level if"
              + " no subject is given.")
  static final class Compatibility extends WithRegistry {
    private record Level(Optional<String> subject, String level) {}

    @Parameters(arity = "0..1", paramLabel = "SUBJECT", description = "The subject.")
    private @Nullable String subject;

    @Option(
        names = "--set",
        paramLabel = "LEVEL",
        description = "NONE, BACKWARD, FORWARD or FULL; the last three also with _TRANSITIVE.")
    private @Nullable String level;

    @Override
    void run(Subjects registry, Output out) {
      Optional<String> chosen = Optional.ofNullable(subject);
      if (level != null) {
        registry.setCompatibilityLevel(chosen, level.toUpperCase(Locale.ROOT));
      }
      Level view = new Level(chosen, registry.compatibilityLevel(chosen));
      out.show(
          view,
          "The %s is %s."
              .formatted(chosen.map(it -> "level of " + it).orElse("default level"), view.level()));
    }
  }

  @Command(
      name = "delete",
      description =
          "Soft-delete a subject, or one of its versions. Records with its schemas"
              + " can still be decoded until you delete it again with --permanent.")
  static final class Delete extends WithRegistry {
    private record Deletion(String subject, List<Integer> versions, boolean isPermanent) {}

    @Parameters(paramLabel = "SUBJECT", description = "The subject.")
    private String subject = "";

    @Option(
        names = "--version",
        paramLabel = "N",
        description = "The version to delete. Default: all versions.")
    private @Nullable Integer version;

    @Option(
        names = "--permanent",
        description =
            "Permanently remove a soft-deleted subject or version. Its records can then"
                + " no longer be decoded.")
    private boolean isPermanent;

    @Override
    void run(Subjects registry, Output out) {
      List<Integer> deleted;
      try {
        deleted = registry.delete(subject, number(version), isPermanent);
      } catch (InvalidArgumentException e) {
        throw e;
      } catch (AdminException e) {
        // The registry's message names its HTTP parameter, so replace that with this command's
        // option.
        throw new AdminException(ErrorMessages.of(e).replace("permanent=true", "--permanent"), e);
      }
      out.show(
          new Deletion(subject, deleted, isPermanent),
          "Deleted %s of %s%s."
              .formatted(
                  (deleted.size() == 1 ? "version " : "the versions ")
                      + Amounts.abbreviatedList(deleted),
                  subject,
                  isPermanent ? " permanently" : ""));
    }
  }
}
