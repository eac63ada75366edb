package io.barnabas.cli.client;

import io.barnabas.cli.Sentences;
import io.barnabas.cli.text.Amounts;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import picocli.CommandLine.Command;

/** {@code barnabas cluster elect-leaders}. */
@Command(
    name = "elect-leaders",
    description = {
      "Let the preferred leader of each partition lead now, such as after the restart of a node.",
      "The exit code is 3 if some preferred leaders cannot lead, and 1 if the request fails."
    })
final class ClusterElectLeaders extends ClusterCommand.WithAdmin {
  private static final int NOT_ALL = 3;
  private static final int MOST_NAMED = 10;

  private record Refusal(TopicPartition id, String reason) {}

  private final List<Refusal> refusals = new ArrayList<>();

  @Override
  void run(Admin admin, Output out) {
    // Without a set of partitions, the request is for all.
    Map<TopicPartition, Optional<Throwable>> results =
        Cluster.await(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
    long elected = results.values().stream().filter(Optional::isEmpty).count();
    results.forEach(
        (id, failure) ->
            failure
                .filter(reason -> !(reason instanceof ElectionNotNeededException))
                .ifPresent(reason -> refusals.add(new Refusal(id, Sentences.of(reason)))));
    refusals.sort(
        Comparator.comparing((Refusal each) -> each.id().topic())
            .thenComparingInt(each -> each.id().partition()));
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("elected", elected);
      json.put("refused", refusals.stream().map(ClusterElectLeaders::json).toList());
      out.json(json);
    } else {
      print(out, elected);
    }
  }

  private static Map<String, Object> json(Refusal refusal) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("topic", refusal.id().topic());
    json.put("partition", refusal.id().partition());
    json.put("reason", refusal.reason());
    return json;
  }

  private void print(Output out, long elected) {
    if (elected > 0) {
      out.line(
          "Elected the preferred leader of %s.".formatted(Amounts.count(elected, "partition")));
    }
    if (refusals.isEmpty()) {
      out.line("Each partition is led by its preferred leader.");
      return;
    }
    out.line(
        "The preferred leader cannot lead %s now:"
            .formatted(Amounts.count(refusals.size(), "partition")));
    refusals.stream()
        .limit(MOST_NAMED)
        .forEach(each -> out.line("- %s: %s".formatted(each.id(), each.reason())));
    if (refusals.size() > MOST_NAMED) {
      out.line("--json names all of them.");
    }
  }

  @Override
  int exitCode() {
    return refusals.isEmpty() ? 0 : NOT_ALL;
  }
}
