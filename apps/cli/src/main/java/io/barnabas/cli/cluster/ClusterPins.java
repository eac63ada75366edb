package io.barnabas.cli.cluster;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.balance.Pins;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.balancer.PinsReport.Pin;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "pins",
    description = "List, add and release pins. The balancer does not move a pinned partition.",
    subcommands = {ClusterPins.Show.class, ClusterPins.Add.class, ClusterPins.Release.class})
final class ClusterPins extends CommandGroup {
  @Command(name = "list", description = "List the pinned partitions, with their replicas.")
  static final class Show extends ClientCommand.WithReports {
    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Only this topic.")
    private Optional<String> topic = Optional.empty();

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      List<Pin> pins = new Pins(admin, reports).list(topic);
      Table table = new Table("TOPIC", ">PARTITION", "PINNED TO", "REPLICAS");
      pins.forEach(pin -> table.add(pin.topic(), pin.partition(), pin.pinnedTo(), pin.replicas()));
      out.show(pins, table, "No partition is pinned.");
    }
  }

  abstract static class Change extends ClientCommand.WithReports {
    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "The topic.")
    private Optional<String> topic = Optional.empty();

    @Option(
        names = {"-p", "--partition"},
        paramLabel = "NUMBER",
        description = "Only this partition of the topic.")
    private Optional<Integer> partition = Optional.empty();

    @Option(names = "--all", description = "All topics.")
    private boolean all;

    private final boolean isOn;

    Change(boolean isOn) {
      this.isOn = isOn;
    }

    @Override
    protected final void run(Admin admin, Reports reports, Output out) {
      if (all == topic.isPresent() || (all && partition.isPresent())) {
        throw new InvalidArgumentException(
            "Give either a topic, with or without --partition, or --all.");
      }
      List<Pin> changed =
          new Pins(admin, reports).change(new BalancerRequest.Pins(topic, partition, isOn));
      out.show(
          changed,
          "%s %s.".formatted(isOn ? "Added" : "Released", Amounts.count(changed.size(), "pin")));
    }
  }

  @Command(
      name = "add",
      description = "Pin partitions to their current replicas. --all excludes internal topics.")
  static final class Add extends Change {
    Add() {
      super(true);
    }
  }

  @Command(name = "release", description = "Let the balancer move these partitions again.")
  static final class Release extends Change {
    Release() {
      super(false);
    }
  }
}
