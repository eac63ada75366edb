package io.barnabas.chaos.check;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The deliveries and dead letters of one partition in one share group. Any thread may add to it.
 *
 * <p>A member can lose a lock without notice, even before its poll returns. So a delivery alone
 * does not prove that the member holds the record. A confirmed acknowledgement does, because the
 * leader refuses those of other members.
 */
public final class QueueHistory {
  public static final String REJECTED = "rejected";
  public static final String DELIVERY_LIMIT = "delivery-limit";

  private final String name;
  private final Findings findings;

  /** By offset. The lists are immutable. */
  private final Map<Long, List<Delivery>> deliveries = new ConcurrentHashMap<>();

  /** By offset, the cause in the dead letter. */
  private final Map<Long, String> causes = new ConcurrentHashMap<>();

  public QueueHistory(String name, Findings findings) {
    this.name = name;
    this.findings = findings;
  }

  public void delivered(long offset, Delivery delivery) {
    deliveries.merge(
        offset,
        List.of(delivery),
        (old, more) -> Stream.concat(old.stream(), more.stream()).toList());
  }

  public void deadLetter(long offset, String cause) {
    if (causes.put(offset, cause) != null) {
      findings.count(AnomalyKind.REPEATED_DEAD_LETTER, 1);
    }
  }

  public long count(Predicate<Delivery> wanted) {
    return deliveries.values().stream().flatMap(List::stream).filter(wanted).count();
  }

  public long deadLetters(String cause) {
    return causes.values().stream().filter(cause::equals).count();
  }

  /** Judges one record of the partition, after the group has ended. */
  public void check(long offset) {
    List<Delivery> all = deliveries.getOrDefault(offset, List.of());
    if (anyPair(all, (one, other) -> one.isFinal() && other.follows(one))) {
      report(AnomalyKind.DELIVERED_AGAIN, offset, all);
    } else if (anyPair(all, (one, other) -> heldTogether(one, other, all))) {
      report(AnomalyKind.HELD_TWICE, offset, all);
    }
    boolean isAccepted = all.stream().anyMatch(each -> each.isConfirmed(ACCEPT));
    String cause = causes.get(offset);
    if (cause != null) {
      if (isAccepted || !explains(all, cause)) {
        report(AnomalyKind.FALSE_DEAD_LETTER, offset, all);
      }
    } else if (all.stream().anyMatch(each -> each.isConfirmed(REJECT))) {
      report(AnomalyKind.LOST_DEAD_LETTER, offset, all);
    } else if (!isAccepted) {
      boolean isPossible = all.stream().anyMatch(each -> mayHaveAccepted(each, all));
      report(isPossible ? AnomalyKind.UNCERTAIN_ACCEPT : AnomalyKind.UNPROCESSED, offset, all);
    }
  }

  private static boolean heldTogether(Delivery one, Delivery other, List<Delivery> all) {
    return (one.isFinal() && other.isFinal())
        || (one.confirmed()
            && other.confirmed()
            && one.overlaps(other)
            && isMembersLast(one, all)
            && isMembersLast(other, all));
  }

  private static boolean mayHaveAccepted(Delivery delivery, List<Delivery> all) {
    return delivery.type() == ACCEPT
        && !(isMembersLast(delivery, all) && all.stream().anyMatch(each -> each.follows(delivery)));
  }

  /** If not, the acknowledgement may have applied to a lock that the client got in the meantime. */
  private static boolean isMembersLast(Delivery delivery, List<Delivery> all) {
    return all.stream().noneMatch(each -> each.repeats(delivery));
  }

  /** Responses that were lost count toward the delivery limit, so that cause needs no witness. */
  private static boolean explains(List<Delivery> all, String cause) {
    return cause.equals(REJECTED)
        ? all.stream().anyMatch(each -> each.type() == REJECT)
        : cause.equals(DELIVERY_LIMIT) && all.stream().noneMatch(each -> each.isConfirmed(REJECT));
  }

  private static boolean anyPair(List<Delivery> all, BiPredicate<Delivery, Delivery> test) {
    for (int i = 0; i < all.size(); i++) {
      for (int j = 0; j < all.size(); j++) {
        if (i != j && test.test(all.get(i), all.get(j))) {
          return true;
        }
      }
    }
    return false;
  }

  private void report(AnomalyKind kind, long offset, List<Delivery> all) {
    findings.add(
        kind,
        "%s: offset %s, dead letter: %s, %s"
            .formatted(name, offset, causes.getOrDefault(offset, "none"), all));
  }
}
