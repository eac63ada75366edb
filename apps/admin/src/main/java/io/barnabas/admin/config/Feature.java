package io.barnabas.admin.config;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.InvalidArgumentException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/** A feature with the cluster's level, and the levels that the asked node supports. */
public record Feature(String feature, int level, int lowest, int highest) {
  /** All features, by name. */
  public static List<Feature> list(Admin admin) {
    FeatureMetadata features = Blocking.await(admin.describeFeatures().featureMetadata());
    List<Feature> all = new ArrayList<>();
    new TreeMap<>(features.supportedFeatures())
        .forEach((name, supported) -> {
          // A cluster does not name the features at level 0.
          FinalizedVersionRange finalized = features.finalizedFeatures().get(name);
          int level = finalized == null ? 0 : finalized.maxVersionLevel();
          all.add(new Feature(name, level, supported.minVersion(), supported.maxVersion()));
        });
    return all;
  }

  /** Upgrades or downgrades the levels of features, atomically. */
  public static void update(Admin admin, Map<String, Short> levels, UpgradeType direction) {
    int lowest = direction == UpgradeType.UPGRADE ? 1 : 0;
    Map<String, FeatureUpdate> updates = new LinkedHashMap<>();
    levels.forEach((name, level) -> {
      if (name.isBlank() || level < lowest) {
        throw new InvalidArgumentException(
            "Name a feature and a level of %s or more.".formatted(lowest));
      }
      updates.put(name, new FeatureUpdate(level, direction));
    });
    Blocking.await(admin.updateFeatures(updates, new UpdateFeaturesOptions()).all());
  }
}
