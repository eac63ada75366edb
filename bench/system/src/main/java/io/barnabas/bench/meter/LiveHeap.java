package io.barnabas.bench.meter;

import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The bytes of live objects in the heaps of nodes. The JVM's histogram of classes tells them after
 * a full collection, in the same way for every collector.
 */
public final class LiveHeap {
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

  /** A collector leaves some gaps between live objects, and fills them with these. */
  private static final Pattern FILLERS =
      Pattern.compile("(\\d+) +(?:\\[L)?jdk\\.internal\\.vm\\.Filler");

  private LiveHeap() {}

  /** Of all nodes together. */
  public static long bytes(List<BrokerProcess> nodes) throws IOException, InterruptedException {
    long sum = 0;
    for (BrokerProcess node : nodes) {
      sum += bytes(node.jcmd("GC.class_histogram"));
    }
    return sum;
  }

  private static long bytes(String histogram) throws IOException {
    Matcher total = TOTAL.matcher(histogram);
    if (!total.find()) {
      throw new IOException("jcmd tells no size of the heap: " + histogram);
    }
    long gaps =
        FILLERS.matcher(histogram).results().mapToLong(each -> Long.parseLong(each.group(1))).sum();
    return Long.parseLong(total.group(1)) - gaps;
  }
}
