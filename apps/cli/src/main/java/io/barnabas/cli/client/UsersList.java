package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import picocli.CommandLine.Command;

/** {@code barnabas users list}. */
@Command(name = "list", description = "List the users that can log in with SCRAM.")
final class UsersList extends ClusterCommand.WithAdmin {
  @Override
  void run(Admin admin, Output out) {
    Map<String, UserScramCredentialsDescription> users =
        new TreeMap<>(Cluster.await(admin.describeUserScramCredentials().all()));
    if (out.isJson()) {
      out.json(
          users.entrySet().stream().map(user -> json(user.getKey(), user.getValue())).toList());
      return;
    }
    Table table = new Table("USER", "MECHANISMS");
    users.forEach((name, user) -> table.add(name, String.join(", ", mechanisms(user))));
    out.line(users.isEmpty() ? "There are no users that log in with SCRAM." : table);
  }

  private static Map<String, Object> json(String name, UserScramCredentialsDescription user) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("user", name);
    json.put("mechanisms", mechanisms(user));
    return json;
  }

  private static List<String> mechanisms(UserScramCredentialsDescription user) {
    return user.credentialInfos().stream()
        .map(credential -> credential.mechanism().mechanismName())
        .sorted()
        .toList();
  }
}
