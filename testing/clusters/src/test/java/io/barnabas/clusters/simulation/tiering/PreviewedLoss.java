package io.barnabas.clusters.simulation.tiering;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.changes.SettingsChange;
import io.barnabas.admin.changes.TopicDeletion;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.tools.Tools;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * An operator previews a change that deletes records of a tiered topic at rest, and confirms it.
 */
record PreviewedLoss(Simulation simulation, Tools tools, String topic) {
  private static final Pattern UP_TO = Pattern.compile("now up to ([\\d,.]+) (KiB)?");

  /** Retention and the sweep have run several times by then. */
  private static final int EFFECT_MS = 700;

  PreviewedLoss(Simulation simulation, String topic) {
    this(simulation, new Tools(simulation), topic);
  }

  /** The preview must be an upper bound of the loss. Returns the topic's id. */
  Uuid judge() {
    Uuid id = simulation.nodes().newest().topicByName(topic).orElseThrow().id();
    simulation.sleep(EFFECT_MS);
    List<PartitionContent> before = read();
    if (simulation.shared(topic).hasRetention() || simulation.below(3) == 0) {
      delete(before);
    } else if (simulation.below(2) == 0) {
      double announced = change(TieringFeature.OFF);
      require(announced, offsets(before) - offsets(read()), "records");
    } else {
      double announced = change(Map.of("retention.bytes", "" + (1 + simulation.below(2_000))));
      require(announced, bytes(before) - bytes(read()), "bytes");
    }
    simulation.count("previewed losses", 1);
    return id;
  }

  private void delete(List<PartitionContent> before) {
    TopicDeletion preview =
        tools.insist("a preview", it -> TopicDeletion.plan(tools.admin(), it, topic));
    if (!simulation.shared(topic).hasRetention()) {
      require((double) preview.offsets(), offsets(before), "records");
      preview.bytes().ifPresent(announced -> require((double) announced, bytes(before), "bytes"));
    }
    simulation
        .operator()
        .awaitDeletion(simulation.nodes().newest().topicById(preview.id()).orElseThrow());
  }

  /** Returns the amount in the preview's sentence, or what it may have been before its rounding. */
  private double change(Map<String, String> settings) {
    Matcher amount =
        tools.insist(
            "a preview names an amount",
            it -> amount(SettingsChange.plan(tools.admin(), it, topic, settings, List.of())));
    simulation.await("the settings change", () -> simulation.operator().configure(topic, settings));
    simulation.sleep(EFFECT_MS);
    double number = Double.parseDouble(amount.group(1).replace(",", ""));
    return amount.group(2) == null ? number : (number + 0.05) * 1024;
  }

  /** While a leader changes, a preview rightly has no amount, or says that it is incomplete. */
  private static Matcher amount(SettingsChange preview) {
    String text = String.join(" ", preview.losses());
    Matcher amount = UP_TO.matcher(text);
    if (!amount.find() || text.contains("without a leader")) {
      throw new AdminException(text);
    }
    return amount;
  }

  private void require(double announced, long lost, String unit) {
    if (lost > announced) {
      throw new AssertionError(
          "a loss exceeds its preview: %s of %s %s of %s".formatted(lost, announced, unit, topic));
    }
  }

  private List<PartitionContent> read() {
    return simulation.partitions(topic).stream()
        .map(it -> PartitionContent.await(simulation, simulation.operator().client(), it))
        .toList();
  }

  private static long offsets(List<PartitionContent> logs) {
    return logs.stream().mapToLong(it -> it.end() - it.start()).sum();
  }

  private static long bytes(List<PartitionContent> logs) {
    return logs.stream().mapToLong(PartitionContent::sizeBytes).sum();
  }
}
