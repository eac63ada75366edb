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
 * Finds the topics that differ between the last applied metadata image and the next one. Only one
 * thread may use it, except that any thread may call {@link #recheckTopic}.
 */
final class ImageDiff {
  private final NodeInImage self;

  /**
   * The IDs of the topics that the next pass must check completely, even if their metadata has not
   * changed.
   */
  private final Set<Uuid> toRecheck = ConcurrentHashMap.newKeySet();

  private ClusterImage lastApplied = ClusterImage.empty("");
  private Map<String, String> defaults = Map.of();
  private boolean registered;

  ImageDiff(NodeInImage self) {
    this.self = self;
  }

  /**
   * A topic that a pass must apply.
   *
   * @param before the topic's state in the last applied image, or null if all its partitions must
   *     be checked
   */
  record Changed(TopicImage now, @Nullable TopicImage before) {}

  /**
   * Begins a pass, and returns the topics that have changed since the last applied image or must be
   * checked again. Afterwards {@link #defaults} and {@link #isRegistered} describe the new image.
   *
   * @param all whether to return all topics, changed or not
   */
  @SuppressWarnings("ReferenceEquality") // Unchanged parts of images are the same object.
  List<Changed> beginPass(ClusterImage wanted, boolean all) {
    Map<String, String> newDefaults = self.topicDefaults().apply(wanted);
    boolean isMemberNow = self.isRegistered(wanted);
    boolean allChanged = all || !newDefaults.equals(defaults) || isMemberNow != registered;
    defaults = newDefaults;
    registered = isMemberNow;
    Set<Uuid> failedBefore = Set.copyOf(toRecheck);
    toRecheck.removeAll(failedBefore);
    List<Changed> changed = new ArrayList<>();
    // Each opened replica and each change of an ISR begins a pass, which must then be short.
    boolean onlyTopicsChanged =
        !allChanged && failedBefore.isEmpty() && wanted.configs() == lastApplied.configs();
    for (TopicImage topic :
        onlyTopicsChanged
            ? wanted.topics().differingFrom(lastApplied.topics())
            : wanted.topics().values()) {
      boolean whole =
          allChanged
              || failedBefore.contains(topic.id())
              || TopicChanges.haveSettingsChanged(topic, lastApplied, wanted);
      TopicImage before = lastApplied.topics().get(topic.id());
      // An unchanged topic is the same object in both images, so this comparison is cheap.
      if (whole || !topic.equals(before)) {
        changed.add(new Changed(topic, whole ? null : before));
      }
    }
    return changed;
  }

  /** Records that the image was applied, so that the next pass is compared with it. */
  void endPass(ClusterImage wanted) {
    lastApplied = wanted;
  }

  /**
   * Makes the next pass check all partitions of a topic, even if its metadata has not changed. Any
   * thread may call this.
   */
  void recheckTopic(Uuid topicId) {
    toRecheck.add(topicId);
  }

  /** Whether some topic is waiting to be checked again, so that another pass is needed. */
  boolean hasTopicsToRecheck() {
    return !toRecheck.isEmpty();
  }

  Map<String, String> defaults() {
    return defaults;
  }

  /**
   * Whether the image of the current pass has the registration of the running process, and not that
   * of a process before a restart.
   */
  boolean isRegistered() {
    return registered;
  }
}
