package io.barnabas.cli.topics;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.changes.Effect;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.changes.TopicDeletion;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/**
 * Describes what deleting some topics would lose, for the confirmation prompt.
 *
 * @param losses sentences about the topics that exist
 * @param existing the topics that the cluster had at the time of the preview
 * @param ids the IDs of the previewed topics, so that a re-created topic of the same name is not
 *     deleted instead
 */
record DeletionPreview(
    List<String> losses, Effect effect, Set<String> existing, Map<String, Uuid> ids)
    implements Confirmation.Preview {
  static DeletionPreview of(Admin admin, Reports reports, List<String> names) {
    Set<String> existing =
        Blocking.await(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
    List<String> losses = new ArrayList<>();
    List<Part> parts = new ArrayList<>();
    Map<String, Uuid> ids = new HashMap<>();
    for (String name : names.stream().distinct().filter(existing::contains).toList()) {
      if (TopicImage.isInternal(name)) {
        losses.add(name + " is internal: the cluster's state in it is deleted.");
        continue;
      }
      try {
        TopicDeletion plan = TopicDeletion.plan(admin, reports, name);
        losses.addAll(sentences(plan));
        plan.effect().parts().forEach(part -> parts.add(part.about(name)));
        ids.put(name, plan.id());
      } catch (AdminException | KafkaException e) {
        parts.add(Part.of("Its records cannot be counted.").about(name));
        losses.add(
            "Deleting %s loses all its records. They cannot be counted: %s"
                .formatted(name, ErrorMessages.of(e)));
      }
    }
    return new DeletionPreview(losses, new Effect(parts), existing, ids);
  }

  /** Deletes a previewed topic. Throws if the topic did not exist at the time of the preview. */
  void delete(Admin admin, String name, boolean allowsInternal) {
    Uuid id = ids.get(name);
    if (id != null) {
      TopicDeletion.confirm(admin, name, id);
    } else if (existing.contains(name)) {
      var _ = Topics.delete(admin, List.of(name), allowsInternal).await(name);
    } else {
      // Fails as a deletion would, if the topic is still missing or hidden.
      var _ = Blocking.await(admin.describeTopics(List.of(name)).topicNameValues(), name);
      throw new AdminException("The topic %s was created meanwhile: start again.".formatted(name));
    }
  }

  private static List<String> sentences(TopicDeletion plan) {
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "Deleting %s loses %s%s in %s."
            .formatted(
                plan.topic(),
                (plan.offsets() > 0 ? "up to " : "") + Amounts.count(plan.offsets(), "record"),
                plan.bytes().map(bytes -> " (" + Amounts.bytes(bytes) + ")").orElse(""),
                Amounts.count(plan.partitions(), "partition")));
    if (plan.recentOffsets() > 0) {
      sentences.add(
          "  Producers are writing to it: up to %s in the last minute. Later ones are lost too."
              .formatted(Amounts.count(plan.recentOffsets(), "record")));
    }
    plan.warnings().forEach(warning -> sentences.add("  " + warning));
    int more = plan.groupCount() - plan.groups().size();
    if (plan.groupCount() > 0) {
      sentences.add(
          "  These groups read it, and lose their offsets for it: %s%s."
              .formatted(
                  String.join(", ", plan.groups()), more > 0 ? " and " + more + " more" : ""));
    }
    if (plan.unknownPartitions() > 0) {
      sentences.add(
          "  The counts leave out %s without a leader."
              .formatted(Amounts.count(plan.unknownPartitions(), "partition")));
    }
    if (plan.mayHaveMoreGroups()) {
      sentences.add("  A coordinator did not respond, so more groups may read it.");
    }
    return sentences;
  }
}
