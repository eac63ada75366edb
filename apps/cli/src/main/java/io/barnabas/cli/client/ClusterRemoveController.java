package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster remove-controller}. */
@Command(
    name = "remove-controller",
    description = "Take a controller's vote away. A broker stays a broker.")
final class ClusterRemoveController extends ClusterCommand.WithAdmin {
  @Parameters(paramLabel = "NODE", description = "The node.id of the controller.")
  private int id;

  @Override
  void run(Admin admin, Output out) {
    boolean isChanged = Voters.remove(admin, id);
    if (out.isJson()) {
      out.json(Voters.json(id, isChanged));
    } else {
      out.line("Node %s has no vote%s.".formatted(id, isChanged ? " any more" : ""));
      out.line(Voters.tolerance(Voters.countWithout(admin, id)));
    }
  }
}
