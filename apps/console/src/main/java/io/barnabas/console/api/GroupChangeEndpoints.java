package io.barnabas.console.api;

import io.barnabas.admin.changes.GroupDeletion;
import io.barnabas.admin.changes.QueueRedrive;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.queues.Redriver;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.world.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/**
 * The API endpoints that delete groups and redrive dead letters. Each change takes part of its
 * preview's result as input.
 */
final class GroupChangeEndpoints {
  /**
   * How long one redrive request keeps sending dead letters. It is well below the request's time
   * limit, to allow for a slow record or response.
   */
  private static final long REDRIVE_STEP_NANOS = TimeUnit.SECONDS.toNanos(10);

  record DeletedGroup(String group, String state) {}

  record WantedRedrive(String group, boolean compacted, List<String> trusted) {}

  record ConfirmedRedrive(
      String group,
      boolean compacted,
      List<String> trusted,
      Uuid topicId,
      List<Redriver.Range> ranges) {}

  private GroupChangeEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/group/deletion",
            "What is lost if the group is deleted, and the state that its deletion needs.",
            GroupEndpoints.Name.class,
            GroupDeletion.class,
            (caller, in) -> planDeletion(caller, in.group())),
        Endpoint.delete(
            "/group",
            "Deletes a group without members, if it loses no more than the preview with this"
                + " state.",
            DeletedGroup.class,
            DeletedGroup.class,
            GroupChangeEndpoints::delete),
        Endpoint.transfer(
            "/redrives/preview",
            "Counts the dead letters that a redrive of a share group would send back.",
            WantedRedrive.class,
            QueueRedrive.class,
            (caller, in) ->
                QueueRedrive.plan(
                    redriveResources(caller), in.group(), in.compacted(), in.trusted())),
        Endpoint.transfer(
            "/redrives",
            "Sends back the dead letters in the ranges of a preview. Repeat the request with the"
                + " result's ranges until there are none.",
            ConfirmedRedrive.class,
            QueueRedrive.class,
            (caller, in) ->
                QueueRedrive.confirm(
                    redriveResources(caller),
                    in.group(),
                    in.compacted(),
                    in.trusted(),
                    in.topicId(),
                    in.ranges())));
  }

  private static GroupDeletion planDeletion(Caller caller, String group) {
    try (NodeClient client = new NodeClient(caller.clientProperties(), true)) {
      return GroupDeletion.plan(caller.admin(), client, caller.reports(), group);
    }
  }

  private static DeletedGroup delete(Caller caller, DeletedGroup in) {
    try (NodeClient client = new NodeClient(caller.clientProperties(), true)) {
      GroupDeletion.confirm(caller.admin(), client, caller.reports(), in.group(), in.state());
      return in;
    }
  }

  private static QueueRedrive.StepResources redriveResources(Caller caller) {
    Clock clock = caller.world().clock();
    long endNanos = clock.nanoTime() + REDRIVE_STEP_NANOS;
    return new QueueRedrive.StepResources(
        caller.admin(),
        caller.clientProperties(),
        caller.memoryBytes(),
        () -> clock.nanoTime() - endNanos >= 0);
  }
}
