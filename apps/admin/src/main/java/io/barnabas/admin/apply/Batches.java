package io.barnabas.admin.apply;

import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** Divides long lists into requests of a bounded size, and reports the progress through them. */
final class Batches {
  /** The most topics, partitions, ACLs or users in a request, unless one item alone has more. */
  static final int MAX_WEIGHT = 300;

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Consumer<String> progress;
  private long reportedNanos = Times.nanos();

  Batches(Consumer<String> progress) {
    this.progress = progress;
  }

  static <T> List<List<T>> split(List<T> items, ToIntFunction<T> weightOf) {
    List<List<T>> batches = new ArrayList<>();
    long weight = MAX_WEIGHT;
    for (T item : items) {
      int own = Math.max(1, weightOf.applyAsInt(item));
      weight += own;
      if (weight > MAX_WEIGHT) {
        batches.add(new ArrayList<>());
        weight = own;
      }
      batches.getLast().add(item);
    }
    return batches;
  }

  <T> void forEach(String activity, List<T> items, Consumer<List<T>> request) {
    forEach(activity, items, _ -> 1, request);
  }

  /**
   * Passes on the items batch by batch. Between batches, it reports at most every two seconds.
   *
   * @param activity begins the line of progress, such as "Reading topics"
   */
  <T> void forEach(
      String activity, List<T> items, ToIntFunction<T> weightOf, Consumer<List<T>> request) {
    int done = 0;
    for (List<T> batch : split(items, weightOf)) {
      if (done > 0 && Times.nanos() - reportedNanos >= PAUSE_NANOS) {
        reportedNanos = Times.nanos();
        progress.accept(
            "%s: %s of %s.".formatted(activity, Amounts.count(done), Amounts.count(items.size())));
      }
      request.accept(batch);
      done += batch.size();
    }
  }
}
