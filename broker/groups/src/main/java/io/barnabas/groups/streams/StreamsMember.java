package io.barnabas.groups.streams;

import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.topology.Task;
import io.barnabas.reports.groups.MemberName;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A member of a streams group: one thread of a Kafka Streams application. */
record StreamsMember(String id, Metadata metadata, CurrentAssignment<Task> current)
    implements EpochMember<StreamsMember, Task> {
  /** The address at which a process serves interactive queries. */
  record Endpoint(String host, int port) {}

  /**
   * The member's metadata, as it has sent it.
   *
   * @param process the id of its process, which may have several members
   */
  record Metadata(
      Optional<String> instanceId,
      Optional<String> rackId,
      GroupCommand.Client client,
      int rebalanceTimeoutMs,
      int topologyEpoch,
      String process,
      Optional<Endpoint> endpoint,
      SortedMap<String, String> tags) {
    static final Metadata NONE =
        new Metadata(
            Optional.empty(),
            Optional.empty(),
            new GroupCommand.Client("", ""),
            -1,
            -1,
            "",
            Optional.empty(),
            Collections.emptySortedMap());

    Metadata {
      tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
    }
  }

  static StreamsMember named(String id) {
    return new StreamsMember(id, Metadata.NONE, CurrentAssignment.none());
  }

  @Override
  public Optional<String> instanceId() {
    return metadata.instanceId();
  }

  @Override
  public MemberName name() {
    return GroupTrigger.name(id, metadata.client().id(), metadata.client().host());
  }

  @Override
  public int rebalanceTimeoutMs() {
    return metadata.rebalanceTimeoutMs();
  }

  @Override
  public StreamsMember successor(String newId, CurrentAssignment<Task> next) {
    return new StreamsMember(newId, metadata, next);
  }

  StreamsMember with(Metadata said) {
    return new StreamsMember(id, said, current);
  }

  @Override
  public StreamsMember with(CurrentAssignment<Task> next) {
    return new StreamsMember(id, metadata, next);
  }
}
