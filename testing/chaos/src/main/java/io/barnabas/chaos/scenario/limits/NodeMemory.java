package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.Footprint;
import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory of a node, right after a collection of its garbage.
 *
 * @param residentBytes as the operating system counts it
 * @param heapBytes of live objects
 * @param directBytes of buffers outside the heap
 */
record NodeMemory(long residentBytes, long heapBytes, long directBytes) {
  static final int MIB = 1 << 20;
  static final String HEADING = "MiB resident / heap / direct";

  /** The JVM counts direct buffers under this name. */
  private static final Pattern DIRECT =
      Pattern.compile("Other \\(reserved=\\d+KB, committed=(\\d+)KB");

  /** Starts nodes so that this class can measure their memory. */
  static Testbed tracked(Testbed bed) {
    String given = System.getenv().getOrDefault("BARNABAS_JVM_OPTIONS", "");
    List<String> launcher =
        new ArrayList<>(
            List.of("env", "BARNABAS_JVM_OPTIONS=-XX:NativeMemoryTracking=summary " + given));
    launcher.addAll(bed.launcher());
    return bed.with(launcher);
  }

  /** Stops the node for a moment, so no latency must be measured meanwhile. */
  static NodeMemory of(BrokerProcess node) throws IOException, InterruptedException {
    Footprint footprint = Footprint.of(node);
    String summary = node.jcmd("VM.native_memory");
    Matcher direct = DIRECT.matcher(summary);
    if (!direct.find() || footprint.heapBytes() == 0) {
      throw new IOException("the JVM does not tell its memory: " + summary);
    }
    return new NodeMemory(
        footprint.residentBytes(), footprint.heapBytes(), Long.parseLong(direct.group(1)) << 10);
  }

  /**
   * The growth of heap and buffers. The resident memory also grows with compiled code and with
   * garbage, so it says less.
   */
  long bytesMoreThan(NodeMemory before) {
    return heapBytes + directBytes - before.heapBytes - before.directBytes;
  }

  @Override
  public String toString() {
    return "%s / %s / %s".formatted(residentBytes / MIB, heapBytes / MIB, directBytes / MIB);
  }
}
