package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.reports.events.EventKind;
import java.util.function.Consumer;
import org.pcollections.PMap;

/**
 * Derives the events of brokers and controllers from the records of one metadata log entry. For a
 * single use by one thread.
 */
final class NodeEvents {
  private final ClusterImage image;
  private final long timeMs;
  private final Consumer<ClusterEvent> events;
  private PMap<Integer, BrokerImage> brokers;

  NodeEvents(ClusterImage image, long timeMs, Consumer<ClusterEvent> events) {
    this.image = image;
    this.timeMs = timeMs;
    this.events = events;
    brokers = image.brokers();
  }

  void emitEventsFor(MetadataRecord.BrokerRegistered record) {
    change(record.broker(), record.cause());
  }

  void emitEventsFor(MetadataRecord.BrokerChanged record) {
    BrokerImage before = brokers.get(record.id());
    if (before != null) {
      change(before.withStateFrom(record), record.cause());
    }
  }

  void emitEventsFor(MetadataRecord.BrokerUnregistered record) {
    brokers = brokers.minus(record.id());
    emit(EventKind.BROKER_UNREGISTERED, record.id(), Cause.Type.UNREGISTERED);
  }

  void emitEventsFor(MetadataRecord.ControllerActivated record) {
    emit(EventKind.CONTROLLER_CHANGED, record.id(), whyActive(record.id()));
  }

  /**
   * Returns the cause of a node's becoming the active controller. Raft gives no reasons for its
   * elections, so the cause is inferred from how the previous controller left.
   */
  private Cause whyActive(int id) {
    int previous = image.activeController().id();
    if (previous == ClusterImage.ActiveController.NONE.id()) {
      return Cause.of(Cause.Type.FIRST_START, id);
    } else if (previous == id && image.controllers().size() <= 1) {
      return Cause.of(Cause.Type.RESTART, id);
    }
    boolean handedOver =
        image.broker(previous).filter(BrokerImage::inControlledShutdown).isPresent();
    return Cause.of(
        handedOver ? Cause.Type.CONTROLLED_SHUTDOWN : Cause.Type.QUORUM_ELECTION, previous);
  }

  private void change(BrokerImage after, Cause cause) {
    int id = after.id();
    BrokerImage before = brokers.get(id);
    brokers = brokers.plus(id, after);
    boolean wasFenced = before == null || before.fenced();
    if (!wasFenced && after.fenced()) {
      emit(EventKind.BROKER_FENCED, id, cause);
    }
    if (before == null || before.epoch() != after.epoch()) {
      emit(EventKind.BROKER_REGISTERED, id, cause);
    } else if (cause.type() != Cause.Type.REBOOTSTRAP) {
      emitDiskAndShutdownEvents(before, after, cause);
    }
    if (wasFenced && !after.fenced()) {
      emit(EventKind.BROKER_UNFENCED, id, cause);
    }
  }

  /**
   * Emits the events for a broker's disk problems and controlled shutdown, by comparing two states
   * of the same registration.
   */
  private void emitDiskAndShutdownEvents(BrokerImage before, BrokerImage after, Cause cause) {
    int id = after.id();
    if (!after.directories().containsAll(before.directories())) {
      emit(EventKind.DISK_IMPAIRED, id, Cause.Type.DISK_FAILED);
    }
    if (before.full().stream()
        .anyMatch(each -> after.directories().contains(each) && !after.full().contains(each))) {
      emit(EventKind.DISK_RECOVERED, id, Cause.Type.DISK_FREED);
    }
    if (!before.full().containsAll(after.full())) {
      emit(EventKind.DISK_IMPAIRED, id, Cause.Type.DISK_FULL);
    }
    if (!before.hangs() && after.hangs()) {
      emit(EventKind.DISK_IMPAIRED, id, Cause.Type.DISK_HUNG);
    }
    if (after.fenced()) {
      return;
    }
    if (!before.inControlledShutdown() && after.inControlledShutdown()) {
      emit(EventKind.BROKER_SHUTTING_DOWN, id, cause);
    } else if (before.hangs() && !after.hangs()) {
      emit(EventKind.DISK_RECOVERED, id, Cause.Type.DISK_RESPONDS);
    }
  }

  private void emit(EventKind kind, int node, Cause.Type type) {
    emit(kind, node, Cause.of(type, node));
  }

  private void emit(EventKind kind, int node, Cause cause) {
    events.accept(new ClusterEvent.OfNode(timeMs, kind, node, cause));
  }
}
