package io.barnabas.admin.clients;

import io.barnabas.reports.clients.ClientReport;
import java.util.regex.Pattern;

/**
 * Recognizes the connections of Barnabas's own nodes, consoles and commands, which lists of clients
 * leave out unless asked. Any application can choose any client ID, so the ID alone never suffices:
 * the client must also behave as the program that it names. The result grants nothing.
 */
final class OwnClients {
  private static final Pattern CONSOLE = Pattern.compile("barnabas-console@[0-9a-f.:]+");

  private static final Pattern COMMAND =
      Pattern.compile("barnabas-(cli|acls|tokens|testkit|(apply|startup)-[-\\w]+)");

  /** The first request on a node's connection has the address of its peer at the end of the ID. */
  private static final Pattern NODE =
      Pattern.compile("membership|barnabas-[-a-z0-9]+|(membership|barnabas)-\\S+:[0-9]+");

  private OwnClients() {}

  static boolean includes(ClientReport client) {
    String id = client.key().clientId();
    if (CONSOLE.matcher(id).matches()) {
      return true;
    }
    // Nodes never name a client library, as the libraries that applications use do.
    boolean isNode = client.software().isEmpty() && NODE.matcher(id).matches();
    return (isNode || COMMAND.matcher(id).matches()) && !usesRecords(client);
  }

  /** Returns whether the client has written or read records, or has tried to and was refused. */
  private static boolean usesRecords(ClientReport client) {
    return !client.produced().isEmpty()
        || !client.fetched().isEmpty()
        || client.refusals().stream()
            .anyMatch(it -> it.api().equals("Produce") || it.denial().isPresent());
  }
}
