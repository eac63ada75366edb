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
 * Refuses client requests that would grow the metadata image beyond the active controller's heap
 * shares. Only growth is refused, so an image that is already too large still loads, and can be
 * changed and shrunk. Only the control thread uses this class.
 */
final class ImageMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ImageMemory.class);

  /**
   * A creation of internal topics up to this heap size is never refused, because groups and
   * transactions need their topics however full the heap share is.
   */
  private static final long INTERNAL_TOPIC_BYTES = 1 << 20;

  private static final List<HeapShare> SHARES = List.of(PARTITIONS, CONFIGS, DELEGATION_TOKENS);

  /**
   * The category of a metadata change, which determines how much of a heap share the change may
   * use.
   */
  private enum Claim {
    ORDINARY,
    /** The creation of an internal topic, which is never refused. */
    INTERNAL_TOPIC,
    /**
     * Settings of topics and groups, which any tenant can add. They must leave a tenth of the heap
     * share free.
     */
    RESOURCE_CONFIG,
    /**
     * ACLs, quotas, users and broker settings, which an administrator needs to restrain a tenant.
     * They may use the share's full declared limit, even if other shares have borrowed all free
     * heap.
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

  /**
   * The estimated use of each heap share: the last full count plus all growth since. Only a new
   * full count notices deletions.
   */
  private final Map<HeapShare, Long> usedBytes = new HashMap<>();

  /**
   * For each heap share, the image on which a change was last refused. This avoids recounting the
   * same image, which visits every entry, each time a client retries.
   */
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

  /**
   * Makes a node's heap account count the image and the node's replicas, now and whenever the
   * account is recounted.
   */
  static void registerHeapCounters(int node, HeapAccount account, Supplier<ClusterImage> images) {
    for (HeapShare share : SHARES) {
      HeapAllowance allowance = account.of(share);
      Runnable count = () -> allowance.set(ImageBytes.of(share, images.get(), node));
      allowance.recountWith(count);
      count.run();
    }
  }

  /**
   * Charges the growth that a client's change causes to the heap shares.
   *
   * @throws PolicyViolationException if a heap share has no room for the change
   */
  @SuppressWarnings(
      "ReferenceEquality") // Comparing images by value would cost more than recounting them.
  void chargeGrowth(ClusterImage before, List<MetadataRecord> records, ClusterImage after) {
    refusedAt.values().removeIf(image -> image != before);
    if (!before.activeController().equals(countedUnder)) {
      countedUnder = before.activeController();
      usedBytes.clear();
    }
    checkMoveQueueSize(before, records, after);
    Map<HeapShare, Long> growth = ImageBytes.growth(before, records, after);
    for (HeapShare share : SHARES) {
      long bytes = growth.getOrDefault(share, 0L);
      if (bytes > 0) {
        chargeGrowth(share, bytes, before, classifyChange(share, records, bytes));
      }
    }
    refusedAt.clear();
  }

  /**
   * Refuses an operator's moves if the queued and running moves would exceed a quarter of the
   * partitions' heap share. That quarter is available even if the share is full, so that a full
   * cluster can still drain a broker. The balancer limits its own plans.
   */
  private void checkMoveQueueSize(
      ClusterImage before, List<MetadataRecord> records, ClusterImage after) {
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

  private static Claim classifyChange(HeapShare share, List<MetadataRecord> records, long bytes) {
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

  private void chargeGrowth(HeapShare share, long bytes, ClusterImage before, Claim claim) {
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
      allowance.recordRefusal();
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
