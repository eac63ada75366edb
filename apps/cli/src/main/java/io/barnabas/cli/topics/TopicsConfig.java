package io.barnabas.cli.topics;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.client.RetentionPreview;
import io.barnabas.cli.client.SettingsPrinter;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "config",
    description = "Show and change the settings of a topic.",
    subcommands = {TopicsConfig.Get.class, TopicsConfig.Set.class, TopicsConfig.Unset.class})
final class TopicsConfig extends CommandGroup {
  private static void printOverrides(Admin admin, String topic, Output out) {
    Map<String, String> own = ResourceSettings.ofTopic(topic).ownValues(admin);
    if (out.isJson()) {
      out.json(own);
    } else if (own.isEmpty()) {
      out.line(topic + " has no settings of its own.");
    } else {
      own.forEach((name, value) -> out.line(name + "=" + value));
    }
  }

  @Command(name = "get", description = "Show the settings of a topic.")
  static final class Get extends ClientCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Parameters(
        index = "1..*",
        arity = "0..*",
        paramLabel = "NAME",
        description = "Only these settings. Default: all.")
    private List<String> wanted = new ArrayList<>();

    @Option(names = "--own", description = "Only the settings that are overridden for this topic.")
    private boolean own;

    @Override
    protected void run(Admin admin, Output out) {
      new SettingsPrinter(ResourceSettings.ofTopic(topic), admin, out).printNamed(wanted, own);
    }
  }

  /**
   * The base of the commands that set or remove a topic's overrides, and then print the resulting
   * overrides.
   */
  abstract static class Change extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Mixin private Confirmation confirmation = new Confirmation();

    final void change(
        ClientFactory cluster, Map<String, String> set, List<String> unset, Output out) {
      try (Admin admin = cluster.admin()) {
        if (RetentionPreview.affectsRetention(set, unset) && confirmation.isNeeded(out)) {
          try (Reports reports = cluster.reports()) {
            var _ =
                confirmation.ask(
                    out,
                    () ->
                        new RetentionPreview(admin, reports).previewTopicChange(topic, set, unset));
          }
        }
        ResourceSettings.ofTopic(topic).alter(admin, set, unset);
        try {
          printOverrides(admin, topic, out);
        } catch (KafkaException e) {
          out.warn("The settings were changed, but cannot be read back. " + ErrorMessages.of(e));
        }
      }
    }
  }

  @Command(name = "set", description = "Override settings for a topic.")
  static final class Set extends Change {
    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "NAME=VALUE",
        description = "The settings, such as retention.ms=7d or retention.bytes=10GiB.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      change(cluster, settings, List.of(), out);
      SettingsPrinter.warnOfRetention(settings, out);
    }
  }

  @Command(name = "unset", description = "Remove a topic's overrides, so that the defaults apply.")
  static final class Unset extends Change {
    @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "The settings.")
    private List<String> names = new ArrayList<>();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      change(cluster, Map.of(), names, out);
    }
  }
}
