package io.barnabas.bench.meter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.harness.Commands;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the calls of fsync, fdatasync and msync by processes, where root can run perf. */
final class FsyncCounter implements AutoCloseable {
  private static final String EVENTS =
      "syscalls:sys_enter_fsync,syscalls:sys_enter_fdatasync,syscalls:sys_enter_msync";

  private @Nullable Process perf;

  FsyncCounter(List<Long> pids) throws IOException {
    if (Commands.missing("perf").isEmpty()) {
      String all = pids.stream().map(String::valueOf).collect(Collectors.joining(","));
      // The shell's line tells that perf is counting, and the end of its input stops perf.
      perf =
          new ProcessBuilder(
                  "perf", "stat", "-x,", "-p", all, "-e", EVENTS, "sh", "-c", "echo; cat")
              .start();
      var _ = perf.getInputStream().read();
    }
  }

  /** Returns the count. It is empty if perf is missing, or has failed, which is printed. */
  OptionalLong finish() throws IOException {
    if (perf == null) {
      return OptionalLong.empty();
    }
    close();
    String output = new String(perf.getErrorStream().readAllBytes(), UTF_8);
    List<String> counts = output.lines().filter(line -> line.matches("\\d+,.*")).toList();
    if (counts.isEmpty()) {
      System.err.println("  left out, perf has counted no fsyncs: " + output.strip());
    }
    return counts.stream().mapToLong(it -> Long.parseLong(it.split(",", -1)[0])).reduce(Long::sum);
  }

  @Override
  public void close() throws IOException {
    if (perf != null) {
      perf.getOutputStream().close();
    }
  }
}
