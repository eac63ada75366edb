package io.barnabas.server.membership;

import io.barnabas.control.Controller;
import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.LiveSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * The present state of a broker's data directories, for its reports to the cluster.
 *
 * @param failed the failed directories
 * @param cordoned the directories that take no new replicas, by the settings
 */
public record DirectoryStatus(Supplier<Set<Uuid>> failed, Supplier<List<Uuid>> cordoned) {
  /**
   * Creates suppliers that compute this node's failed and cordoned directories from the newest
   * metadata image.
   */
  public static DirectoryStatus of(
      Controller controller, Replicas replicas, LiveSettings live, LogDirectories directories) {
    return new DirectoryStatus(
        () -> replicas.failedDirectories(controller.image()),
        () -> cordoned(live, directories, controller.image()));
  }

  private static List<Uuid> cordoned(
      LiveSettings live, LogDirectories directories, ClusterImage image) {
    return directories.byId().entrySet().stream()
        .filter(each -> live.isCordoned(each.getValue().path(), image))
        .map(Map.Entry::getKey)
        .toList();
  }
}
