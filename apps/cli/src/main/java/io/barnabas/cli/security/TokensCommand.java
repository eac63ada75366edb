package io.barnabas.cli.security;

import io.barnabas.admin.security.Tokens;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Durations;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "tokens",
    description = "Create, list, renew and expire delegation tokens.",
    subcommands = {
      TokensCommand.Create.class,
      TokensCommand.Show.class,
      TokensCommand.Renew.class,
      TokensCommand.Expire.class
    })
public final class TokensCommand extends CommandGroup {

  @Command(name = "create", description = "Create a token, and print its id and its HMAC.")
  static final class Create extends ClientCommand.WithAdmin {
    @Option(
        names = "--owner",
        paramLabel = "USER",
        description = "The token's owner. Default: the authenticated user.")
    private @Nullable String owner;

    @Option(
        names = "--renewer",
        paramLabel = "USER",
        description = "A user that may renew and expire the token. May be repeated.")
    private List<String> renewers = new ArrayList<>();

    @Option(
        names = "--lifetime",
        paramLabel = "TIME",
        description =
            "The maximum lifetime, renewals included, such as 2d. Default: the nodes' limit.")
    private @Nullable String lifetime;

    @Override
    protected void run(Admin admin, Output out) {
      Optional<Duration> most =
          Optional.ofNullable(lifetime).map(text -> Durations.parse("--lifetime", text));
      Tokens.Created created = Tokens.create(admin, Optional.ofNullable(owner), renewers, most);
      out.show(
          created,
          () -> {
            out.line("ID       " + created.token().id());
            out.line("HMAC     " + created.hmac());
            out.line("EXPIRES  " + Amounts.time(created.token().expiryMs()));
          });
    }
  }

  @Command(name = "list", description = "List the tokens that this user may see, without HMACs.")
  static final class Show extends ClientCommand.WithAdmin {
    @Override
    protected void run(Admin admin, Output out) {
      List<Tokens.Token> tokens = Tokens.list(admin);
      Table table = new Table("ID", "OWNER", "RENEWERS", "EXPIRES");
      for (Tokens.Token each : tokens) {
        table.add(
            each.id(),
            each.owner(),
            each.renewers().isEmpty() ? "-" : each.renewers(),
            Amounts.time(each.expiryMs()));
      }
      out.show(tokens, table, "There are no tokens that this user may see.");
    }
  }

  private static void printExpiry(Tokens.Expiry token, String verb, Output out) {
    out.show(
        token,
        "The token %s %s at %s.".formatted(token.id(), verb, Amounts.time(token.expiryMs())));
  }

  @Command(name = "renew", description = "Renew a token, up to its maximum lifetime.")
  static final class Renew extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The token's id.")
    private String id = "";

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin()) {
        printExpiry(Tokens.renew(admin, id), "expires", out);
      }
    }
  }

  @Command(
      name = "expire",
      description = "Expire a token now. An operator can expire the tokens of other users.")
  static final class Expire extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The token's id.")
    private String id = "";

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin(Tokens.OPERATOR_CLIENT_ID)) {
        printExpiry(Tokens.expire(admin, id), "expired", out);
      }
    }
  }
}
