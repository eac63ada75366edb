package io.barnabas.control;

import static io.barnabas.control.ControlDeclarations.CONFIGS;
import static io.barnabas.control.ControlDeclarations.DELEGATION_TOKENS;
import static io.barnabas.control.ControlDeclarations.PARTITIONS;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients from growing the metadata image beyond the active controller's heap. Only growth is
 * refused, so a larger image loads, and can be changed and shrunk. For the control thread.
 */
final class ImageMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ImageMemory.class);

  /** Groups and transactions need their topics, however full the image is. */
  private static final long INTERNAL_TOPIC_BYTES = 1 << 20;

  private static final List<HeapShare> SHARES = List.of(PARTITIONS, CONFIGS, DELEGATION_TOKENS);

  /** How much of a share a change may use. */
  private enum Claim {
    ORDINARY,
    /** Never refused. */
    INTERNAL_TOPIC,
    /** Settings of topics and groups, which any team can add. They leave a tenth of the share. */
    RESOURCE_CONFIG,
    /**
     * ACLs, quotas, users and the brokers' settings, with which an administrator stops a team. They
     * may use the declared limit even if teams have made the other shares borrow all free heap.
     */
    CLUSTER_CONFIG;

    long limitBytes(HeapAllowance allowance) {
      return switch (this) {
        case ORDINARY, INTERNAL_TOPIC -> allowance.limitBytes();
        case RESOURCE_CONFIG -> Math.min(allowance.limitBytes(), allowance.maxBytes() / 10 * 9);
        case CLUSTER_CONFIG -> allowance.maxBytes();
      };
    }
  }

  private final Function<HeapShare, HeapAllowance> heap;
  private final ToLongBiFunction<HeapShare, ClusterImage> count;
  private final RareLog refusals;

  /** The last count, plus all growth since. Only a count notices what was deleted. */
  private final Map<HeapShare, Long> usedBytes = new HashMap<>();

  /** The image of each share's last refusal. Clients retry, and a count visits every entry. */
  private final Map<HeapShare, ClusterImage> refusedAt = new HashMap<>();

  private ClusterImage.ActiveController countedUnder = ClusterImage.ActiveController.NONE;

  ImageMemory(
      Clock clock,
      Function<HeapShare, HeapAllowance> heap,
      ToLongBiFunction<HeapShare, ClusterImage> count) {
    this.heap = heap;
    this.count = count;
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), SHARES.size());
  }

  /** Has a node's account count its image and its replicas, now and at each recount. */
  static void countOn(int node, HeapAccount account, Supplier<ClusterImage> images) {
    for (HeapShare share : SHARES) {
      HeapAllowance allowance = account.of(share);
      Runnable count = () -> allowance.set(ImageBytes.of(share, images.get(), node));
      allowance.recountWith(count);
      count.run();
    }
  }

  /**
   * Counts a client's change.
   *
   * @throws PolicyViolationException if the heap has no space for it
   */
  @SuppressWarnings("ReferenceEquality") // To compare images costs more than to count them.
  void take(ClusterImage before, List<MetadataRecord> records, ClusterImage after) {
    refusedAt.values().removeIf(image -> image != before);
    if (!before.activeController().equals(countedUnder)) {
      countedUnder = before.activeController();
      usedBytes.clear();
    }
    checkQueue(before, records, after);
    Map<HeapShare, Long> growth = ImageBytes.growth(before, records, after);
    for (HeapShare share : SHARES) {
      long bytes = growth.getOrDefault(share, 0L);
      if (bytes > 0) {
        take(share, bytes, before, claim(share, records, bytes));
      }
    }
    refusedAt.clear();
  }

  /**
   * An operator's moves may take a quarter of the partitions' share, even if that is full: such a
   * cluster must be able to give up a broker. The balancer bounds its own plans.
   */
  private void checkQueue(ClusterImage before, List<MetadataRecord> records, ClusterImage after) {
    long bytes = ImageBytes.ofMoves(after);
    long limit = heap.apply(PARTITIONS).maxBytes() / 4;
    if (bytes > Math.max(limit, ImageBytes.ofMoves(before))
        && records.stream().anyMatch(ImageMemory::isRequestedMove)) {
      throw new PolicyViolationException(
          ("The queued moves would take %s KiB of the active controller's heap, and may take %s"
                  + " KiB. Ask for fewer at once, or give the nodes a larger heap (-Xmx).")
              .formatted(bytes >> 10, limit >> 10));
    }
  }

  private static boolean isRequestedMove(MetadataRecord record) {
    return record instanceof MetadataRecord.BalancerChanged(BalancerChange.MoveChanged changed)
        && changed.move().filter(ManagedMove::isRequested).isPresent();
  }

  private static Claim claim(HeapShare share, List<MetadataRecord> records, long bytes) {
    if (bytes <= INTERNAL_TOPIC_BYTES && createsInternalTopicsOnly(records)) {
      return Claim.INTERNAL_TOPIC;
    }
    if (!share.equals(CONFIGS)) {
      return Claim.ORDINARY;
    }
    return records.stream().anyMatch(ImageMemory::setsTopicOrGroupConfig)
        ? Claim.RESOURCE_CONFIG
        : Claim.CLUSTER_CONFIG;
  }

  private static boolean setsTopicOrGroupConfig(MetadataRecord record) {
    return record instanceof MetadataRecord.ConfigChanged changed
        && (changed.resource().type() == ConfigResource.Type.TOPIC
            || changed.resource().type() == ConfigResource.Type.GROUP);
  }

  private void take(HeapShare share, long bytes, ClusterImage before, Claim claim) {
    HeapAllowance allowance = heap.apply(share);
    if (!usedBytes.containsKey(share)
        || (usedBytes.get(share) + bytes > claim.limitBytes(allowance)
            && !refusedAt.containsKey(share))) {
      long counted = count.applyAsLong(share, before);
      usedBytes.put(share, counted);
      allowance.set(counted);
    }
    long limit = claim.limitBytes(allowance);
    long used = usedBytes.getOrDefault(share, 0L);
    if (used + bytes > limit && claim != Claim.INTERNAL_TOPIC) {
      refusedAt.put(share, before);
      allowance.refused();
      String reason =
          ("The cluster's %s would take %s KiB of the active controller's heap, and may take %s"
                  + " KiB. Delete some, or give the nodes a larger heap (-Xmx).")
              .formatted(share.contents(), (used + bytes) >> 10, limit >> 10);
      if (refusals.isDue(share.label())) {
        LOG.warn("A request is refused with POLICY_VIOLATION. {}", reason);
      }
      throw new PolicyViolationException(reason);
    }
    refusedAt.remove(share);
    usedBytes.put(share, used + bytes);
    allowance.add(bytes);
  }

  private static boolean createsInternalTopicsOnly(List<MetadataRecord> records) {
    List<String> created =
        records.stream()
            .filter(MetadataRecord.TopicCreated.class::isInstance)
            .map(record -> ((MetadataRecord.TopicCreated) record).name())
            .toList();
    return !created.isEmpty() && created.stream().allMatch(TopicImage::isInternal);
  }
}
