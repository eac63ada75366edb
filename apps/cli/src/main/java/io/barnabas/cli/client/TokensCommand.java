package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.metadata.security.ExpireDelegationToken;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas tokens}. */
@Command(
    name = "tokens",
    description = "Create, list, renew and end delegation tokens.",
    subcommands = {
      TokensCommand.Create.class,
      TokensCommand.Show.class,
      TokensCommand.Renew.class,
      TokensCommand.Expire.class
    })
public final class TokensCommand extends CommandGroup {
  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }

  private static List<String> renewers(TokenInformation token) {
    return token.renewers().stream().map(KafkaPrincipal::getName).toList();
  }

  private static Map<String, Object> json(TokenInformation token) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", token.tokenId());
    json.put("owner", token.owner().getName());
    json.put("renewers", renewers(token));
    json.put("expiryMs", token.expiryTimestamp());
    json.put("latestExpiryMs", token.maxTimestamp());
    return json;
  }

  /** {@code barnabas tokens create}. */
  @Command(name = "create", description = "Ask for a token, and print its id and its HMAC.")
  static final class Create extends ClusterCommand.WithAdmin {
    @Option(
        names = "--owner",
        paramLabel = "USER",
        description = "The user that the token stands for. Default: the one that asks.")
    private @Nullable String owner;

    @Option(
        names = "--renewer",
        paramLabel = "USER",
        description = "A user that may renew and end the token. May be repeated.")
    private List<String> renewers = new ArrayList<>();

    @Option(
        names = "--lifetime",
        paramLabel = "TIME",
        description = "No renewal makes it last longer, such as 2d. Default: the nodes' limit.")
    private @Nullable String lifetime;

    @Override
    void run(Admin admin, Output out) {
      CreateDelegationTokenOptions options =
          new CreateDelegationTokenOptions()
              .renewers(renewers.stream().map(TokensCommand::user).toList());
      if (owner != null) {
        options.owner(user(owner));
      }
      if (lifetime != null) {
        options.maxLifetimeMs(
            Times.duration(lifetime)
                .orElseThrow(
                    () -> new InvalidArgumentException("--lifetime is not like 12h or 2d."))
                .toMillis());
      }
      DelegationToken token = Cluster.await(admin.createDelegationToken(options).delegationToken());
      if (out.isJson()) {
        Map<String, Object> json = json(token.tokenInfo());
        json.put("hmac", token.hmacAsBase64String());
        out.json(json);
      } else {
        out.line("ID    " + token.tokenInfo().tokenId());
        out.line("HMAC  " + token.hmacAsBase64String());
        out.line("ENDS  " + Amounts.time(token.tokenInfo().expiryTimestamp()));
      }
    }
  }

  /** {@code barnabas tokens list}. */
  @Command(name = "list", description = "List the tokens that this user may see, without HMACs.")
  static final class Show extends ClusterCommand.WithAdmin {
    @Override
    void run(Admin admin, Output out) {
      List<TokenInformation> tokens =
          Cluster.await(admin.describeDelegationToken().delegationTokens()).stream()
              .map(DelegationToken::tokenInfo)
              .sorted(Comparator.comparingLong(TokenInformation::issueTimestamp))
              .toList();
      if (out.isJson()) {
        out.json(tokens.stream().map(TokensCommand::json).toList());
        return;
      }
      Table table = new Table("ID", "OWNER", "RENEWERS", "ENDS");
      for (TokenInformation token : tokens) {
        table.add(
            token.tokenId(),
            token.owner().getName(),
            token.renewers().isEmpty() ? "-" : String.join(",", renewers(token)),
            Amounts.time(token.expiryTimestamp()));
      }
      out.line(tokens.isEmpty() ? "There are no tokens that this user may see." : table);
    }
  }

  /** A command that gives one token another end. */
  private abstract static class ChangeOfEnd extends ClusterCommand {
    @Parameters(paramLabel = "ID", description = "The token's id.")
    private String id = "";

    /** Requests name a token by its HMAC. That is a secret, and must not be an argument. */
    final byte[] hmac(Admin admin) {
      return Cluster.await(admin.describeDelegationToken().delegationTokens()).stream()
          .filter(token -> token.tokenInfo().tokenId().equals(id))
          .findFirst()
          .orElseThrow(
              () ->
                  new AdminException("There is no token %s that this user may see.".formatted(id)))
          .hmac();
    }

    final void print(Output out, String verb, long expiryMs) {
      if (out.isJson()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("expiryMs", expiryMs);
        out.json(json);
      } else {
        out.line("The token %s %s at %s.".formatted(id, verb, Amounts.time(expiryMs)));
      }
    }
  }

  /** {@code barnabas tokens renew}. */
  @Command(name = "renew", description = "Let a token last longer, within its lifetime.")
  static final class Renew extends ChangeOfEnd {
    @Override
    void run(Cluster cluster, Output out) {
      try (Admin admin = cluster.admin()) {
        print(
            out, "ends", Cluster.await(admin.renewDelegationToken(hmac(admin)).expiryTimestamp()));
      }
    }
  }

  /** {@code barnabas tokens expire}. */
  @Command(
      name = "expire",
      description = "End a token now. An operator can end those of other users.")
  static final class Expire extends ChangeOfEnd {
    @Override
    void run(Cluster cluster, Output out) {
      try (Admin admin = cluster.admin(ExpireDelegationToken.OPERATOR_CLIENT_ID)) {
        print(out, "ended", UserTokens.end(admin, hmac(admin)));
      }
    }
  }
}
