package io.barnabas.admin.balance;

import io.barnabas.admin.client.ControllerRequests;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.topics.Topics;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.reports.balancer.PinsQuery;
import io.barnabas.reports.balancer.PinsReport;
import io.barnabas.reports.balancer.PinsReport.Pin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;

/**
 * Lists and changes pins. A pinned partition was placed by an operator, and the balancer leaves its
 * replicas where they are.
 */
public record Pins(Admin admin, Reports reports) {
  /**
   * Returns the pinned partitions of one topic, or of all topics if none is given, sorted by name.
   */
  public List<Pin> list(Optional<String> topic) {
    List<Pin> all = new ArrayList<>();
    while (true) {
      PinsReport page =
          reports
              .askAll(new PinsQuery(topic, all.size()))
              .highest(PinsReport::metadataVersion)
              .getValue();
      all.addAll(page.pins());
      if (page.pins().isEmpty() || all.size() >= page.selected()) {
        return all;
      }
    }
  }

  /** How many of these partitions are pinned; 0 if the brokers cannot list pins. */
  public long countAmong(Set<TopicPartition> partitions) {
    return reports.askAny(new PinsQuery(Optional.empty(), 0)).first().isEmpty()
        ? 0
        : list(Optional.empty()).stream().map(Pins::id).filter(partitions::contains).count();
  }

  /**
   * Pins the selected partitions to their current brokers, or unpins them.
   *
   * @return the pins that were added or removed
   */
  public List<Pin> change(BalancerRequest.Pins request) {
    List<Pin> before = selected(request);
    Set<TopicPartition> wanted = request.isOn() ? partitions(request) : Set.of();
    var _ =
        new ControllerRequests(reports)
            .send(request.addTo(new AlterPartitionReassignmentsRequestData()));
    Set<TopicPartition> old = ids(before);
    List<Pin> after =
        ControllerRequests.awaitEffect(
            () -> selected(request),
            now ->
                request.isOn()
                    ? ids(now).containsAll(wanted)
                    : Collections.disjoint(ids(now), old));
    return request.isOn() ? after.stream().filter(pin -> !old.contains(id(pin))).toList() : before;
  }

  private List<Pin> selected(BalancerRequest.Pins request) {
    return list(request.topic()).stream()
        .filter(pin -> request.selects(pin.topic(), pin.partition()))
        .toList();
  }

  private Set<TopicPartition> partitions(BalancerRequest.Pins request) {
    Set<TopicPartition> all = new HashSet<>();
    for (TopicDescription topic : Topics.describeAll(admin)) {
      topic.partitions().stream()
          .filter(each -> request.selects(topic.name(), each.partition()))
          .forEach(each -> all.add(new TopicPartition(topic.name(), each.partition())));
    }
    return all;
  }

  private static Set<TopicPartition> ids(List<Pin> pins) {
    return pins.stream().map(Pins::id).collect(Collectors.toSet());
  }

  private static TopicPartition id(Pin pin) {
    return new TopicPartition(pin.topic(), pin.partition());
  }
}
