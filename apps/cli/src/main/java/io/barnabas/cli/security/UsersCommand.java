package io.barnabas.cli.security;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.PerName;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.security.ProtectedUsers;
import io.barnabas.admin.security.Tokens;
import io.barnabas.admin.security.Users;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.io.Console;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "users",
    description = "List, create and delete SCRAM users.",
    subcommands = {UsersCommand.Show.class, UsersCommand.Create.class, UsersCommand.Delete.class})
public final class UsersCommand extends CommandGroup {

  @Command(name = "list", description = "List the SCRAM users.")
  static final class Show extends ClientCommand.WithAdmin {
    @Override
    protected void run(Admin admin, Output out) {
      List<Users.User> users = Users.list(admin);
      Table table = new Table("USER", "MECHANISMS");
      users.forEach(
          each -> table.add(VisibleText.show(each.user()), String.join(", ", each.mechanisms())));
      out.show(users, table, "There are no SCRAM users.");
    }
  }

  @Command(
      name = "create",
      description = {
        "Create a user, or change a user's password.",
        "The user can authenticate with SCRAM-SHA-256 and SCRAM-SHA-512."
      })
  static final class Create extends ClientCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The user's name.")
    private String user = "";

    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description =
            "A file whose first line is the password. Without it, the command asks for the"
                + " password, or reads it from the standard input.")
    private @Nullable Path passwordFile;

    @Override
    protected boolean waitsForInput() {
      return true;
    }

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin()) {
        String password = password();
        Users.setPassword(admin, user, password);
        if (!password.equals(password.strip())) {
          out.warn("The password begins or ends with a blank, which is part of it.");
        }
      }
      out.show(Map.of("user", user), "%s can authenticate with the new password.".formatted(user));
      if (!cluster.usesSasl()) {
        System.err.println(
            "This listener asks for no password. Only SASL_SSL and SASL_PLAINTEXT listeners do.");
      }
    }

    private String password() {
      Console console = passwordFile == null ? System.console() : null;
      return console != null && console.isTerminal()
          ? new String(console.readPassword("Password of %s: ", user))
          : firstLine();
    }

    private String firstLine() {
      try (InputStream in =
          passwordFile == null ? System.in : new FileInputStream(passwordFile.toString())) {
        return PasswordFile.firstLine(in);
      } catch (IOException e) {
        throw new AdminException("The password cannot be read: %s.".formatted(e.getMessage()), e);
      }
    }
  }

  @Command(
      name = "delete",
      description = {
        "Delete users, and expire the delegation tokens that they own or requested.",
        "The tokens are found only if you are a super user or have describe-tokens"
            + " on their owner.",
        "A user's open connections are closed at their next request."
      })
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "USER", arity = "1..*", description = "The users' names.")
    private List<String> users = List.of();

    @Option(
        names = "--force",
        description =
            "Allow deleting the user that the nodes authenticate as, the last super"
                + " user, or your own user.")
    private boolean force;

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin(Tokens.OPERATOR_CLIENT_ID)) {
        if (!force) {
          try (NodeClient client = cluster.nodeClient(Tokens.OPERATOR_CLIENT_ID)) {
            ProtectedUsers.read(admin, client).checkDeletion(users);
          }
        }
        PerName.run(users, user -> print(Users.delete(admin, user), out));
      }
    }

    private static void print(Users.Deleted deleted, Output out) {
      out.show(
          deleted,
          () -> {
            String user = VisibleText.show(deleted.user());
            out.line(
                deleted.hadPassword()
                    ? "Deleted " + user + "."
                    : user + " has no SCRAM credentials.");
            deleted
                .endedTokens()
                .ifPresentOrElse(
                    ids -> ids.forEach(id -> out.line("Expired the delegation token " + id + ".")),
                    () ->
                        out.line(
                            "If this user has delegation tokens, they stay valid. To expire them,"
                                + " run this command again, authenticated with a password or a"
                                + " certificate."));
          });
    }
  }
}
