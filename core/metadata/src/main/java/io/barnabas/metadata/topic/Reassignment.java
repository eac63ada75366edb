package io.barnabas.metadata.topic;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.partition.PartitionChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The replica assignment of a partition that is being moved. During the move, both the old and the
 * new brokers have replicas.
 *
 * @param replicas all replicas; the target replicas come first, in the requested order
 * @param adding the brokers that had no replica before the first reassignment that is still in
 *     progress
 * @param removing the brokers that lose their replica when the reassignment is complete
 */
public record Reassignment(List<Integer> replicas, List<Integer> adding, List<Integer> removing) {
  public Reassignment {
    replicas = List.copyOf(replicas);
    adding = List.copyOf(adding);
    removing = List.copyOf(removing);
  }

  /**
   * The replicas that a partition had before it was reassigned, and has again if that is undone.
   */
  public static List<Integer> originalReplicas(PartitionImage partition) {
    return without(partition.replicas(), partition.addingReplicas());
  }

  /** The replicas that a partition has when its reassignment is complete. */
  public static List<Integer> targetReplicas(PartitionImage partition) {
    return without(partition.replicas(), partition.removingReplicas());
  }

  /**
   * Computes the reassignment of a partition to a new target. A replica that an earlier target
   * added and the new one lacks is dropped at once, unless it is in sync. In that case it is both
   * adding and removing, and stays until the new replicas are in sync, so that a changed target
   * never reduces the number of copies.
   */
  public static Reassignment of(PartitionImage partition, List<Integer> target) {
    List<Integer> original = originalReplicas(partition);
    Set<Integer> staying = new LinkedHashSet<>(original);
    partition.addingReplicas().stream()
        .filter(id -> partition.isr().contains(id))
        .forEach(staying::add);
    List<Integer> removing = without(new ArrayList<>(staying), target);
    Set<Integer> all = new LinkedHashSet<>(target);
    all.addAll(removing);
    List<Integer> replicas = List.copyOf(all);
    List<Integer> adding = without(replicas, original).stream().sorted().toList();
    return new Reassignment(replicas, adding, removing);
  }

  /**
   * Applies this assignment to a partition change. Replicas that are dropped at once also leave the
   * ISR.
   */
  public PartitionChange applyTo(PartitionChange change, PartitionImage partition) {
    return change
        .assign(replicas, adding, removing)
        .setIsr(partition.isr().stream().filter(replicas::contains).toList());
  }

  private static List<Integer> without(List<Integer> from, List<Integer> those) {
    return from.stream().filter(id -> !those.contains(id)).toList();
  }
}
