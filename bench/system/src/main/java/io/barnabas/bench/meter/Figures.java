package io.barnabas.bench.meter;

/** Where the figures of one contender's turn go. */
@FunctionalInterface
public interface Figures {
  /** Notes a value. */
  void add(String figure, double value);
}
