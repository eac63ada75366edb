package io.barnabas.cli.cluster;

import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.text.Output;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "log-level",
    description = "Show a broker's log levels, or change them until the node restarts.")
final class ClusterLogLevel extends ClientCommand.WithAdmin {
  @Parameters(index = "0", paramLabel = "NODE", description = "The node.id of the broker.")
  private int id;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "LOGGER=LEVEL",
      description = "New levels: trace, debug, info, warn or error. Default: show all loggers.")
  private Map<String, String> levels = new LinkedHashMap<>();

  @Override
  protected void run(Admin admin, Output out) {
    ResourceSettings loggers =
        ResourceSettings.ofNode(admin, ConfigResource.Type.BROKER_LOGGER, id);
    if (!levels.isEmpty()) {
      levels.replaceAll((_, level) -> level.toUpperCase(Locale.ROOT));
      loggers.alter(admin, levels, List.of());
    }
    Map<String, String> now = loggers.ownValues(admin);
    if (!levels.isEmpty()) {
      now.keySet().retainAll(levels.keySet());
    }
    out.show(now, () -> now.forEach((logger, level) -> out.line(logger + "=" + level)));
  }
}
