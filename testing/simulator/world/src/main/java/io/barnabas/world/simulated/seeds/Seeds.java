package io.barnabas.world.simulated.seeds;

import java.util.Iterator;
import java.util.stream.LongStream;

/**
 * The consecutive seeds that a randomized test runs. The test states their number at full scale.
 * Two system properties apply to all tests: {@code seeds.scale} multiplies that number, and {@code
 * seeds.first} is the first seed. At least one seed runs, so {@code -Dseeds.first=17
 * -Dseeds.scale=0} replays seed 17.
 *
 * @param isFullScale whether these are enough seeds to check averages, such as crashes per seed
 */
public record Seeds(long first, int count, boolean isFullScale) implements Iterable<Long> {
  /** Without Maven, as in an IDE, tests run as in the default tier. */
  private static final String DEFAULT_SCALE = "0.01";

  /** For a test with the tag {@code seeded}, by which CI runs it beside the other tests. */
  public static Seeds scaled(int fullCount) {
    return of(fullCount, scale(), firstSeed());
  }

  /** For a test that is quick, or that says nothing with fewer seeds: it only scales up. */
  public static Seeds atLeast(int count) {
    return of(count, Math.max(1, scale()), firstSeed());
  }

  static Seeds of(int fullCount, double scale, long first) {
    int count = Math.toIntExact(Math.max(1, Math.round(fullCount * scale)));
    return new Seeds(first, count, scale >= 1);
  }

  /** The options that replay a seed, for the message of a failure. */
  public static String replayOptions(long seed) {
    return "-Dseeds.first=%s -Dseeds.scale=0".formatted(seed);
  }

  private static double scale() {
    return Double.parseDouble(System.getProperty("seeds.scale", DEFAULT_SCALE));
  }

  private static long firstSeed() {
    return Long.parseLong(System.getProperty("seeds.first", "0"));
  }

  /** In ascending order. */
  public LongStream stream() {
    return LongStream.range(first, first + count);
  }

  @Override
  public Iterator<Long> iterator() {
    return stream().iterator();
  }
}
