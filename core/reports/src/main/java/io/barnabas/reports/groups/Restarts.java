package io.barnabas.reports.groups;

import java.util.HashSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The join times of the last {@link #COUNT} members that joined a group and have left it again. If
 * records were waiting at one offset throughout their memberships, the group's consumers cannot get
 * past that offset. A rolling restart does not count, because the members that leave in it joined
 * long before.
 *
 * @param firstMs when the earliest of these members joined
 * @param lastMs when the latest of them joined
 */
public record Restarts(long firstMs, long lastMs) {
  public static final int COUNT = GroupThresholds.MIN_FAILURES;

  /**
   * Finds in a group's events the last {@link #COUNT} members that joined and left again; empty if
   * there are fewer.
   */
  public static Optional<Restarts> of(Stream<GroupEvent> newestFirst) {
    Set<MemberName> gone = new HashSet<>();
    long lastMs = 0;
    int count = 0;
    for (Iterator<GroupEvent> events = newestFirst.iterator(); events.hasNext(); ) {
      GroupEvent event = events.next();
      if (event.isTrigger() && event.member().isPresent()) {
        MemberName member = event.member().get();
        // The replacement of a static member names only the successor, which has a new member ID.
        MemberName process = new MemberName("", member.client(), member.host());
        boolean replaces = event.cause() == GroupCause.STATIC_MEMBER_REPLACED;
        boolean joins = replaces || event.cause() == GroupCause.MEMBER_JOINED;
        if (joins && (gone.remove(member) || gone.remove(process))) {
          lastMs = Math.max(lastMs, event.timeMs());
          if (++count == COUNT) {
            return Optional.of(new Restarts(event.timeMs(), lastMs));
          }
        }
        if (replaces) {
          gone.add(process);
        } else if (event.cause() == GroupCause.MEMBER_LEFT || event.cause().isTimeout()) {
          gone.add(member);
        }
      }
    }
    return Optional.empty();
  }
}
