package io.barnabas.metadata.history;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The events of one entry of the metadata log. An entry holds only a time and causes beside its
 * records. Every node derives the same events from them, so the log need not carry events.
 *
 * @param events the events in the order of the records
 * @param deletedTopics the IDs of the topics that the entry deleted
 */
public record DecisionEvents(long timeMs, List<ClusterEvent> events, List<Uuid> deletedTopics) {
  /**
   * Derives the events of one entry's metadata records.
   *
   * @param before the image on which the records were decided
   */
  public static DecisionEvents of(ClusterImage before, List<MetadataRecord> records, long timeMs) {
    List<ClusterEvent> events = new ArrayList<>();
    List<Uuid> deleted = new ArrayList<>();
    PartitionEvents partitions = new PartitionEvents(before, timeMs, events::add);
    NodeEvents nodes = new NodeEvents(before, timeMs, events::add);
    BalancerEvents balancer = new BalancerEvents(before.balancer(), records, timeMs, events::add);
    for (MetadataRecord record : records) {
      switch (record) {
        case MetadataRecord.TopicCreated created -> partitions.emitEventsFor(created);
        case MetadataRecord.PartitionAdded added -> partitions.emitEventsFor(added);
        case MetadataRecord.PartitionChanged changed -> partitions.emitEventsFor(changed);
        case MetadataRecord.LeadersChanged changed -> partitions.emitEventsFor(changed);
        case MetadataRecord.TopicDeleted(Uuid id) -> deleted.add(id);
        case MetadataRecord.BrokerRegistered registered -> nodes.emitEventsFor(registered);
        case MetadataRecord.BrokerChanged changed -> nodes.emitEventsFor(changed);
        case MetadataRecord.BrokerUnregistered unregistered -> nodes.emitEventsFor(unregistered);
        case MetadataRecord.ControllerActivated activated -> nodes.emitEventsFor(activated);
        case MetadataRecord.BalancerChanged changed -> balancer.emitEventsFor(changed.change());
        default -> {}
      }
    }
    return new DecisionEvents(timeMs, events, deleted);
  }
}
