package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.text.Output;
import java.io.BufferedReader;
import java.io.Console;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas users create}. */
@Command(
    name = "create",
    description = {
      "Create a user, or give one a new password.",
      "The user can log in with SCRAM-SHA-256 and SCRAM-SHA-512."
    })
final class UsersCreate extends ClusterCommand {
  private static final int ITERATIONS = 4096;

  @Parameters(index = "0", paramLabel = "USER", description = "The user's name.")
  private String user = "";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "A file whose first line is the password. Without it, the command asks for the password,"
              + " or reads it from the standard input.")
  private @Nullable Path passwordFile;

  @Override
  void run(Cluster cluster, Output out) {
    try (Admin admin = cluster.admin()) {
      store(admin, password());
    }
    if (out.isJson()) {
      out.json(Map.of("user", user));
    } else {
      out.line("%s can log in with the new password.".formatted(user));
    }
    if (!cluster.usesSasl()) {
      System.err.println(
          "This listener asks for no password. Only listeners with SASL_SSL or SASL_PLAINTEXT do.");
    }
  }

  private void store(Admin admin, String password) {
    // One request may change only one credential of a user.
    for (ScramMechanism mechanism :
        List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
      ScramCredentialInfo info = new ScramCredentialInfo(mechanism, ITERATIONS);
      Cluster.await(
          admin
              .alterUserScramCredentials(
                  List.of(new UserScramCredentialUpsertion(user, info, password)))
              .all());
    }
  }

  private String password() {
    Console console = passwordFile == null ? System.console() : null;
    String password =
        console != null && console.isTerminal()
            ? new String(console.readPassword("Password of %s: ", user))
            : firstLine();
    if (password.isEmpty()) {
      throw new AdminException("The password must not be empty.");
    }
    return password;
  }

  private String firstLine() {
    try (InputStream in =
            passwordFile == null ? System.in : new FileInputStream(passwordFile.toString());
        BufferedReader reader =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      String line = reader.readLine();
      return line == null ? "" : line;
    } catch (IOException e) {
      throw new AdminException("The password cannot be read: %s.".formatted(e.getMessage()), e);
    }
  }
}
