package io.barnabas.reports.node;

/**
 * The rates at which clients wrote and read in the last 10 to 15 seconds, excluding replication.
 */
public record Rates(double recordsInPerSecond, double bytesInPerSecond, double bytesOutPerSecond) {
  public static final Rates NONE = new Rates(0, 0, 0);

  public Rates plus(Rates other) {
    return new Rates(
        recordsInPerSecond + other.recordsInPerSecond,
        bytesInPerSecond + other.bytesInPerSecond,
        bytesOutPerSecond + other.bytesOutPerSecond);
  }
}
