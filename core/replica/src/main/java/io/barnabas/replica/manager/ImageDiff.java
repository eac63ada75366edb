package io.barnabas.replica.manager;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topics that differ between the last applied image and the next one. For one thread,
 * except {@link #lookAgainAt}.
 */
final class ImageDiff {
  private final NodeInImage self;

  /** The topics that could not be applied completely. */
  private final Set<Uuid> unfinished = ConcurrentHashMap.newKeySet();

  private ClusterImage done = ClusterImage.empty("");
  private Map<String, String> defaults = Map.of();
  private boolean member;

  ImageDiff(NodeInImage self) {
    this.self = self;
  }

  /**
   * A changed topic.
   *
   * @param before null if all partitions must be checked, changed or not
   */
  record Changed(TopicImage now, @Nullable TopicImage before) {}

  /**
   * Begins to apply an image. {@link #defaults} and {@link #isMember} then describe that image.
   *
   * @param all whether to return all topics, changed or not
   */
  List<Changed> begin(ClusterImage wanted, boolean all) {
    Map<String, String> newDefaults = self.topicDefaults().apply(wanted);
    boolean isMemberNow = self.isMember(wanted);
    boolean allChanged = all || !newDefaults.equals(defaults) || isMemberNow != member;
    defaults = newDefaults;
    member = isMemberNow;
    Set<Uuid> failedBefore = Set.copyOf(unfinished);
    unfinished.removeAll(failedBefore);
    List<Changed> changed = new ArrayList<>();
    for (TopicImage topic : wanted.topics().values()) {
      boolean whole =
          allChanged
              || failedBefore.contains(topic.id())
              || TopicChanges.inSettings(topic, done, wanted);
      TopicImage before = done.topics().get(topic.id());
      // Unchanged topics are the same objects, so this is cheap for many topics.
      if (whole || !topic.equals(before)) {
        changed.add(new Changed(topic, whole ? null : before));
      }
    }
    return changed;
  }

  /** Notes that the image was applied, except for the topics that {@link #lookAgainAt} names. */
  void end(ClusterImage wanted) {
    done = wanted;
  }

  /** Makes the next {@link #begin} return the topic even if it has not changed. For any thread. */
  void lookAgainAt(Uuid topicId) {
    unfinished.add(topicId);
  }

  /** Whether a topic must be checked again. */
  boolean isUnfinished() {
    return !unfinished.isEmpty();
  }

  Map<String, String> defaults() {
    return defaults;
  }

  /** Whether the image contains the registration of this start of the node. */
  boolean isMember() {
    return member;
  }
}
