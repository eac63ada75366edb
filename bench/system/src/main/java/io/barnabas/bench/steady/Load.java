package io.barnabas.bench.steady;

import static io.barnabas.bench.traffic.Shape.Trait.TLS;
import static io.barnabas.bench.traffic.Shape.Trait.ZSTD;

import io.barnabas.bench.traffic.Shape;
import java.util.Map;
import java.util.Set;

/** The loads of {@link LoadsMeasure}. */
public enum Load {
  HEADLINE("headline", new Shape(4, 100, 16, 4, 1, Set.of())),
  KEYS("keys", new Shape(50, 2_000, 4, 16, 1, Set.of(Shape.Trait.KEYS))),
  GROUPS("groups", new Shape(50, 2_000, 4, 16, 3, Set.of(Shape.Trait.KEYS, TLS, ZSTD))),
  /** One more group reads old records, which do not fit into the broker's page cache. */
  BACKLOG("backlog", HEADLINE.shape),
  /** The partitions are full, so the broker deletes a segment for each one that it rolls. */
  RETENTION("retention", new Shape(4, 12, 64, 1, 1, Set.of()));

  private final String title;

  @SuppressWarnings("ImmutableEnumChecker") // Its set cannot be changed.
  private final Shape shape;

  Load(String title, Shape shape) {
    this.title = title;
    this.shape = shape;
  }

  String title() {
    return title;
  }

  Shape shape() {
    return shape;
  }

  /** What the topic holds before the warm-up. */
  long fillBytes() {
    return this == BACKLOG || this == RETENTION ? 1L << 30 : 0;
  }

  Map<String, String> topicSettings() {
    String bytes = Integer.toString(32 << 20);
    return this == RETENTION ? Map.of("segment.bytes", bytes, "retention.bytes", bytes) : Map.of();
  }
}
