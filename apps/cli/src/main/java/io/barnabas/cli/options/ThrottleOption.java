package io.barnabas.cli.options;

import io.barnabas.admin.units.Sizes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --throttle}, of the commands that copy replicas. */
public final class ThrottleOption {
  @Option(
      names = "--throttle",
      paramLabel = "RATE",
      description =
          "The replication throttle of each broker, per second, such as 20MiB. Default: no limit.")
  private @Nullable String rate;

  /** Returns the replication throttle for each broker in bytes per second, or 0 for no limit. */
  public long bytesPerSecond() {
    return rate == null ? 0 : Sizes.parseRate(rate);
  }
}
