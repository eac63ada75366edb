package io.barnabas.server;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Divides the process's limit of open files between connections and logs. */
final class OpenFileLimit {
  private OpenFileLimit() {}

  /**
   * Returns the process's limit of open file descriptors, or {@code Long.MAX_VALUE} if the system
   * reports none.
   */
  static long ofProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** Caps the configured number of connections at half of the process's limit of open files. */
  static int connections(int wanted) {
    return connections(wanted, ofProcess());
  }

  /**
   * Caps the configured number of connections at half of the given file limit, which leaves the
   * other half for log segments.
   */
  static int connections(int wanted, long limit) {
    return Math.clamp(limit / 2, 1, wanted);
  }

  /**
   * Returns how many logs of each data directory may keep a file open for records that are not
   * fsynced yet. Together they get a quarter of the given file limit.
   */
  static int unsyncedLogs(long limit, int directories) {
    return Math.clamp(limit / 4 / directories, 1, Integer.MAX_VALUE);
  }
}
