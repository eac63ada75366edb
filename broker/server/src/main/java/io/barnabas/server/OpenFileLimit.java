package io.barnabas.server;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Divides the process's limit of open files between connections and logs. */
final class OpenFileLimit {
  private OpenFileLimit() {}

  /** The limit that the system reports; unlimited if it reports none. */
  static long ofProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** The most connections that this process accepts, if the settings allow this many. */
  static int connections(int wanted) {
    return connections(wanted, ofProcess());
  }

  /** Leaves half of the limit for the logs: without files the node could serve no client. */
  static int connections(int wanted, long limit) {
    return Math.clamp(limit / 2, 1, wanted);
  }
}
