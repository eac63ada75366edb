package io.barnabas.cli;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.apply.ApplyCommand;
import io.barnabas.cli.apply.ExportCommand;
import io.barnabas.cli.client.ClientClasses;
import io.barnabas.cli.cluster.ClusterCommand;
import io.barnabas.cli.config.ConfigCommand;
import io.barnabas.cli.dev.DevCommand;
import io.barnabas.cli.explain.EventsCommand;
import io.barnabas.cli.explain.ExplainCommand;
import io.barnabas.cli.files.LogCommand;
import io.barnabas.cli.groups.GroupsCommand;
import io.barnabas.cli.mirror.MirrorCommand;
import io.barnabas.cli.pod.PodCommand;
import io.barnabas.cli.records.ConsumeCommand;
import io.barnabas.cli.records.ProduceCommand;
import io.barnabas.cli.restore.RestoreCommand;
import io.barnabas.cli.restore.StraysCommand;
import io.barnabas.cli.schemas.SchemasCommand;
import io.barnabas.cli.security.AclsCommand;
import io.barnabas.cli.security.QuotasCommand;
import io.barnabas.cli.security.TokensCommand;
import io.barnabas.cli.security.UsersCommand;
import io.barnabas.cli.takeover.TakeoverCommand;
import io.barnabas.cli.tiering.TieringCommand;
import io.barnabas.cli.topics.TopicsCommand;
import io.barnabas.cli.transactions.TransactionsCommand;
import io.barnabas.reports.json.Json;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The root picocli command, which registers all subcommands and turns exceptions into messages and
 * exit codes. Building the parser takes longer than starting a node, so {@link Main} bypasses it
 * for a plain {@code start}.
 */
@Command(
    name = "barnabas",
    description = "A replicated message log for Apache Kafka clients.",
    versionProvider = Commands.Version.class)
public final class Commands implements Callable<Integer> {
  private static final int FAILURE = 1;
  private static final int WRONG_USAGE = 2;

  /** The commands by name, in the order of the help. Only the requested command is created. */
  private static final SequencedMap<String, Supplier<?>> ALL = all();

  @SuppressWarnings("unused") // Picocli reads this field.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = CommandLine.ScopeType.INHERIT,
      description = "Show this help.")
  private boolean help;

  @SuppressWarnings("unused") // Picocli reads this field.
  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Show the version.")
  private boolean version;

  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  private Commands() {}

  private static SequencedMap<String, Supplier<?>> all() {
    SequencedMap<String, Supplier<?>> all = new LinkedHashMap<>();
    all.put("start", StartCommand::new);
    all.put("dev", DevCommand::new);
    all.put("topics", TopicsCommand::new);
    all.put("produce", ProduceCommand::new);
    all.put("consume", ConsumeCommand::new);
    all.put("groups", GroupsCommand::new);
    all.put("schemas", SchemasCommand::new);
    all.put("users", UsersCommand::new);
    all.put("acls", AclsCommand::new);
    all.put("quotas", QuotasCommand::new);
    all.put("apply", ApplyCommand::new);
    all.put("export", ExportCommand::new);
    all.put("tokens", TokensCommand::new);
    all.put("transactions", TransactionsCommand::new);
    all.put("cluster", ClusterCommand::new);
    all.put("mirror", MirrorCommand::new);
    all.put("tiering", TieringCommand::new);
    all.put("takeover", TakeoverCommand::new);
    all.put("explain", ExplainCommand::new);
    all.put("events", EventsCommand::new);
    all.put("log", LogCommand::new);
    all.put("restore", RestoreCommand::new);
    all.put("strays", StraysCommand::new);
    all.put("config", ConfigCommand::new);
    all.put("completion", CompletionCommand::new);
    all.put("pod", PodCommand::new);
    all.put("rehearse", RehearseCommand::new);
    return Collections.unmodifiableSequencedMap(all);
  }

  static int run(String... given) {
    String[] arguments = withPluralCommandName(withHelpAsOption(given));
    return parser(arguments).execute(arguments);
  }

  /**
   * Builds a parser with only the subcommand that the first argument names, or with all subcommands
   * if it names none.
   */
  public static CommandLine parser(String... arguments) {
    CommandLine root = new CommandLine(new Commands());
    Supplier<?> wanted = arguments.length == 0 ? null : ALL.get(arguments[0]);
    if (wanted == null) {
      ALL.forEach((name, command) -> root.addSubcommand(name, command.get()));
    } else {
      root.addSubcommand(arguments[0], wanted.get());
    }
    return root.setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(Commands::printUsageError)
        .setExecutionExceptionHandler(Commands::printFailure);
  }

  /** Returns the bash completion script for all commands. */
  static String bashCompletionScript() {
    CommandLine root = new CommandLine(new Commands());
    ALL.forEach((name, command) -> root.addSubcommand(name, command.get()));
    return AutoComplete.bash("barnabas", root);
  }

  /**
   * Returns the arguments with a singular command name made plural, so that rpk's {@code topic
   * list} works as {@code topics list}.
   */
  private static String[] withPluralCommandName(String... given) {
    String[] arguments = given.clone();
    if (given.length > 0 && ALL.containsKey(given[0] + "s")) {
      arguments[0] += "s";
    }
    return arguments;
  }

  /**
   * Rewrites a leading {@code help} argument as an option: {@code help topics list} becomes {@code
   * topics list --help}.
   */
  private static String[] withHelpAsOption(String... given) {
    if (given.length == 0 || !given[0].equals("help")) {
      return given;
    }
    String[] arguments = Arrays.copyOfRange(given, 1, given.length + 1);
    arguments[given.length - 1] = "--help";
    return arguments;
  }

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    spec.commandLine().usage(out);
    out.flush();
    return WRONG_USAGE;
  }

  private static int printUsageError(ParameterException wrong, String[] arguments) {
    CommandLine command = wrong.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(rewordUsageError(String.valueOf(wrong.getMessage())));
    if (wrong instanceof UnmatchedArgumentException unmatched) {
      UnknownArgument.hint(unmatched).ifPresent(err::println);
    }
    err.println(helpHint(command));
    err.flush();
    return WRONG_USAGE;
  }

  private static String helpHint(CommandLine command) {
    return "See " + command.getCommandSpec().qualifiedName(" ") + " --help.";
  }

  /**
   * Rewords picocli's usage errors, which repeat the word "option", say KEY for NAME, and mention
   * argument indexes.
   */
  private static String rewordUsageError(String message) {
    return message
        .replace("Value for option option ", "The value of option ")
        .replaceFirst("^Unmatched (arguments?) (at|from) index [0-9]+: ", "Unknown $1: ")
        .replace("(NAME=VALUE) should be in KEY=VALUE format", "should be like NAME=VALUE");
  }

  private static int printFailure(
      Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
    PrintWriter err = command.getErr();
    String message = ErrorMessages.of(failure);
    String sentence =
        message
            + AclAdvice.advice(command.getCommandSpec(), failure)
            + ClientClasses.advice(message);
    boolean isForPrograms = command.getParseResult().hasMatchedOption("--json");
    err.println(isForPrograms ? Json.of(Map.of("error", sentence)) : sentence);
    boolean isWrongUsage = failure instanceof InvalidArgumentException;
    if (isWrongUsage && !isForPrograms) {
      err.println(helpHint(command));
    }
    err.flush();
    return isWrongUsage ? WRONG_USAGE : FAILURE;
  }

  /**
   * Provides the {@code --version} text: the release from the jar's manifest, and the commit from a
   * system property that the launcher sets.
   */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String release = Main.class.getPackage().getImplementationVersion();
      String commit = System.getProperty("barnabas.commit", "");
      return new String[] {
        "barnabas %s%s on Java %s"
            .formatted(
                release == null ? "(not packaged)" : release,
                commit.isBlank() ? "" : ", commit " + commit + ",",
                Runtime.version())
      };
    }
  }
}
