package io.barnabas.metadata.cluster;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.protocol.Errors;

/**
 * The command that changes feature levels atomically. All registered controllers and brokers must
 * support the new levels, and a level is lowered only if the request allows a downgrade.
 *
 * @param nodeId the ID of the controller that decides
 * @param validateOnly whether to validate only, and change nothing
 */
public record UpdateFeatures(int nodeId, List<Update> updates, boolean validateOnly)
    implements Command<UpdateFeatures.Result> {
  /**
   * The maximum number of existing partitions that are pinned when an upgrade enables the balancer.
   * This many fit into one metadata log entry; further partitions stay unpinned, so that they do
   * not prevent the upgrade.
   */
  private static final int MAX_PINS = 150_000;

  public UpdateFeatures {
    updates = List.copyOf(updates);
  }

  @Override
  public Decision<Result> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    for (Update update : updates) {
      Optional<String> refusal = refusal(image, update);
      if (refusal.isPresent()) {
        String message =
            "Invalid update version %s for feature %s. %s"
                .formatted(update.level(), update.feature(), refusal.get());
        return new Decision<>(
            List.of(), new Result(Errors.INVALID_UPDATE_VERSION, Optional.of(message)));
      }
      if (current(image, update.feature()) != update.level()) {
        records.add(new MetadataRecord.FeatureLevelSet(update.feature(), update.level()));
      }
    }
    for (String feature :
        List.of(Features.TRANSACTION_VERSION, Features.STREAMS_VERSION, Features.SHARE_VERSION)) {
      Optional<String> obstacle = followRelease(feature, image, records);
      if (obstacle.isPresent()) {
        return new Decision<>(List.of(), new Result(Errors.INVALID_UPDATE_VERSION, obstacle));
      }
    }
    if (!ReleaseLevels.hasBalancer(image)
        && Features.release(image, records) >= ReleaseLevels.BALANCER) {
      image.balancer().recordsToSetMark(Mark.UPGRADED, true).forEach(records::add);
      records.addAll(pinsOfEarlierPlacements(image));
    }
    return new Decision<>(
        validateOnly ? List.of() : records, new Result(Errors.NONE, Optional.empty()));
  }

  /**
   * Returns the records that pin all existing non-internal partitions when the balancer is first
   * enabled. The cluster has not recorded which placements operators chose, so all count as chosen,
   * unless there is only one broker.
   */
  private static List<MetadataRecord> pinsOfEarlierPlacements(ClusterImage image) {
    return image.topics().values().stream()
        .filter(topic -> image.brokers().size() > 1 && !TopicImage.isInternal(topic.name()))
        .flatMap(
            topic -> topic.partitions().keySet().stream().map(n -> new PartitionId(topic.id(), n)))
        .limit(MAX_PINS)
        .flatMap(id -> image.balancer().recordsToSetPin(id, true))
        .toList();
  }

  /**
   * Adds the record that raises or lowers a feature that earlier releases lack together with {@code
   * barnabas.version}, unless the request names this feature itself.
   *
   * @return the error message if the requested combination of levels is not possible
   */
  private Optional<String> followRelease(
      String feature, ClusterImage image, List<MetadataRecord> records) {
    int firstRelease = feature.equals(Features.SHARE_VERSION) ? ShareStateTopic.FIRST_RELEASE : 1;
    boolean isAllowed = Features.release(image, records) >= firstRelease;
    boolean isNamed = updates.stream().anyMatch(update -> update.feature().equals(feature));
    short level = Features.level(feature, image, records);
    if (!isAllowed && level > 0 && isNamed) {
      return Optional.of(
          "Raise %s to %s before %s.".formatted(Features.RELEASE, firstRelease, feature));
    } else if (!isAllowed && level > 0) {
      records.add(new MetadataRecord.FeatureLevelSet(feature, (short) 0));
    } else if (isAllowed
        && !isNamed
        && Features.release(image) < firstRelease
        && isKnownToAll(image, feature)) {
      records.add(
          new MetadataRecord.FeatureLevelSet(
              feature, Features.supported(feature).orElseThrow().maxLevel()));
    }
    return Optional.empty();
  }

  private static boolean isKnownToAll(ClusterImage image, String feature) {
    return UpgradeObstacle.supportedFeaturesByNode(image).values().stream()
        .allMatch(said -> UpgradeObstacle.range(said, feature).maxLevel() > 0);
  }

  private static short current(ClusterImage image, String feature) {
    Short level = image.features().get(feature);
    return level == null ? 0 : level;
  }

  private Optional<String> refusal(ClusterImage image, Update update) {
    if (update.type() == UpgradeType.UNKNOWN) {
      return Optional.of("The controller does not support the given upgrade type.");
    }
    if (update.level() < 0) {
      return Optional.of("A feature version cannot be less than 0.");
    }
    Optional<String> reason = reasonNotSupported(image, update);
    if (reason.isPresent()) {
      return reason;
    }
    if (Features.supported(update.feature()).isEmpty()) {
      return Optional.of("Feature %s not found.".formatted(update.feature()));
    }
    short current = current(image, update.feature());
    if (update.level() < current && update.type() == UpgradeType.UPGRADE) {
      return Optional.of(
          "Can't downgrade the version of this feature without setting the upgrade type to either"
              + " safe or unsafe downgrade.");
    }
    if (update.level() < current && update.feature().equals(Features.RELEASE)) {
      Optional<String> obstacle = ReleaseLevels.downgradeObstacle(image, update.level());
      if (obstacle.isPresent()) {
        return obstacle;
      }
    }
    if (update.level() > current && update.type() != UpgradeType.UPGRADE) {
      return Optional.of("Can't downgrade to a newer version.");
    }
    return Optional.empty();
  }

  private Optional<String> reasonNotSupported(ClusterImage image, Update update) {
    Optional<String> own =
        reasonNotSupported("Local controller " + nodeId, Features.supported(), update);
    if (own.isPresent()) {
      return own;
    }
    for (Map.Entry<String, List<FeatureRange>> node :
        UpgradeObstacle.supportedFeaturesByNode(image).entrySet()) {
      Optional<String> reason =
          node.getKey().equals("Controller " + nodeId)
              ? Optional.empty()
              : reasonNotSupported(node.getKey(), node.getValue(), update);
      if (reason.isPresent()) {
        return reason;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> reasonNotSupported(
      String node, List<FeatureRange> said, Update update) {
    FeatureRange range = UpgradeObstacle.range(said, update.feature());
    if (update.level() >= range.minLevel() && update.level() <= range.maxLevel()) {
      return Optional.empty();
    }
    return Optional.of(
        range.maxLevel() == 0
            ? node + " does not support this feature."
            : "%s only supports versions %s-%s"
                .formatted(node, range.minLevel(), range.maxLevel()));
  }

  /**
   * The requested change of one feature.
   *
   * @param level the new level; 0 disables the feature
   */
  public record Update(String feature, short level, UpgradeType type) {}

  /**
   * The result of a feature update, which applies to all of its features together.
   *
   * @param message why the update was refused; empty on success
   */
  public record Result(Errors error, Optional<String> message) {}
}
