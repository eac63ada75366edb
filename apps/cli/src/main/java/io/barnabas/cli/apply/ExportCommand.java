package io.barnabas.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.apply.Export;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.security.Acls;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code barnabas export}: prints the file that describes a cluster. */
@Command(
    name = "export",
    description = {
      "Print topics, users, ACLs, quotas and schemas as a YAML file for 'barnabas apply'.",
      "The file has no passwords and no records. Standard error names what else it leaves out."
    })
public final class ExportCommand extends ClientCommand {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Only the topics, users and subjects whose names begin so. May be repeated.")
  private List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--only",
      paramLabel = "SECTION",
      split = ",",
      description = "Only topics, users or schemas. ACLs and quotas belong to users.")
  private List<Section> only = new ArrayList<>();

  @Override
  protected void run(ClientFactory cluster, Output out) {
    Set<Section> sections = only.isEmpty() ? EnumSet.allOf(Section.class) : EnumSet.copyOf(only);
    try (Admin admin = cluster.bulkAdmin(Acls.CLIENT_ID);
        Reports reports = cluster.reports()) {
      Export export =
          Export.of(
              admin, reports, prefixes, sections, line -> ApplyCommand.showProgress(out, line));
      if (out.isJson()) {
        out.json(export.document());
      } else {
        out.bytes(export.yaml().getBytes(UTF_8));
      }
      export.omissions().forEach(out::warn);
    }
    if (!out.flush()) {
      throw new AdminException("The output cannot be written, so the file is incomplete.");
    }
  }
}
