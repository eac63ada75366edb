package io.barnabas.reports.clients;

import java.util.Comparator;

/** A client's traffic. The bytes are those of record batches. */
public record Rates(double requestsPerSecond, double bytesInPerSecond, double bytesOutPerSecond) {
  public static final Rates NONE = new Rates(0, 0, 0);

  public static final Comparator<Rates> BUSIEST_FIRST =
      Comparator.comparingDouble(Rates::bytesPerSecond)
          .thenComparingDouble(Rates::requestsPerSecond)
          .reversed();

  public Rates plus(Rates other) {
    return new Rates(
        requestsPerSecond + other.requestsPerSecond,
        bytesInPerSecond + other.bytesInPerSecond,
        bytesOutPerSecond + other.bytesOutPerSecond);
  }

  public double bytesPerSecond() {
    return bytesInPerSecond + bytesOutPerSecond;
  }
}
