package io.barnabas.bench.limits;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A Java agent that fills a node's heap before it starts, with maps of small objects, as the state
 * of groups and producers is. It uses only the JDK, because its jar has no other class.
 */
public final class Ballast {
  private static final int ENTRIES_PER_MAP = 10_000;

  /** With compact object headers: a node of the map, its slot, a key and a value. */
  private static final int ENTRY_BYTES = 24 + 7 + 16 + 80;

  private Ballast() {}

  /** Keeps so many MiB alive until the process ends. */
  public static void premain(String mebibytes) {
    List<Map<Long, byte[]>> maps = new ArrayList<>();
    long key = 0;
    while (key * ENTRY_BYTES < Long.parseLong(mebibytes) << 20) {
      Map<Long, byte[]> map = HashMap.newHashMap(ENTRIES_PER_MAP);
      for (int i = 0; i < ENTRIES_PER_MAP; i++) {
        map.put(key++, new byte[64]);
      }
      maps.add(map);
    }
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(maps::clear));
  }
}
