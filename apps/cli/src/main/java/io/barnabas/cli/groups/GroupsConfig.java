package io.barnabas.cli.groups;

import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.SettingsPrinter;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "config",
    description = "Show and change the settings of a group.",
    subcommands = {GroupsConfig.Get.class, GroupsConfig.Set.class, GroupsConfig.Unset.class})
final class GroupsConfig extends CommandGroup {
  @Command(name = "get", description = "Show the settings of a group.")
  static final class Get extends ClientCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The group.")
    private String group = "";

    @Parameters(
        index = "1..*",
        arity = "0..*",
        paramLabel = "NAME",
        description = "Only these settings. Default: all.")
    private List<String> wanted = new ArrayList<>();

    @Option(names = "--own", description = "Only the settings that are overridden for this group.")
    private boolean own;

    @Override
    protected void run(Admin admin, Output out) {
      new SettingsPrinter(ResourceSettings.ofGroup(group), admin, out).printNamed(wanted, own);
    }
  }

  @Command(name = "set", description = "Override settings for a group.")
  static final class Set extends ClientCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The group.")
    private String group = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "NAME=VALUE",
        description = "The settings, such as consumer.session.timeout.ms=50s.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Override
    protected void run(Admin admin, Output out) {
      new SettingsPrinter(ResourceSettings.ofGroup(group), admin, out).set(settings);
    }
  }

  @Command(name = "unset", description = "Remove a group's overrides, so that the defaults apply.")
  static final class Unset extends ClientCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The group.")
    private String group = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "The settings.")
    private List<String> names = new ArrayList<>();

    @Override
    protected void run(Admin admin, Output out) {
      new SettingsPrinter(ResourceSettings.ofGroup(group), admin, out).unset(names);
    }
  }
}
