package io.barnabas.cli.logging;

import io.barnabas.cluster.configs.LoggerLevels;
import io.barnabas.world.concurrent.Mutex;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The program's loggers. Their levels can change while the program runs. As in slf4j-simple, a
 * logger without a level of its own inherits from the longest prefix of its name, or from the root.
 * Thread-safe.
 */
public final class NodeLoggers implements ILoggerFactory, LoggerLevels {
  private static final String DEFAULT_LEVEL = "INFO";

  private final ConcurrentMap<String, NodeLogger> loggers = new ConcurrentHashMap<>();
  private final Mutex changing = new Mutex();
  private volatile LogOutput output = SimpleLoggers::write;

  /** The explicitly set levels, by logger name. Guarded by {@code changing}. */
  private final Map<String, String> own = new TreeMap<>();

  /**
   * Creates the logger factory.
   *
   * @param levels the initial levels by logger name, with {@link #ROOT} for the root logger
   */
  NodeLoggers(Map<String, String> levels) {
    own.put(ROOT, DEFAULT_LEVEL);
    own.putAll(levels);
  }

  @Override
  public Logger getLogger(String name) {
    NodeLogger known = loggers.get(name);
    if (known != null) {
      return known;
    }
    return changing.locked(() ->
        loggers.computeIfAbsent(
            name, each -> new NodeLogger(each, Threshold.of(effectiveLevel(each)), this::write)));
  }

  /** Sends the further events of all loggers to this output. */
  public void writeTo(LogOutput newOutput) {
    output = newOutput;
  }

  private void write(Level level, String logger, String message, Optional<Throwable> cause) {
    output.write(level, logger, message, cause);
  }

  private String effectiveLevel(String name) {
    String found = own.getOrDefault(ROOT, DEFAULT_LEVEL);
    for (String prefix = name; !prefix.isEmpty(); prefix = parent(prefix)) {
      String level = own.get(prefix);
      if (level != null) {
        return level;
      }
    }
    return found;
  }

  private static String parent(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  @Override
  public Map<String, String> levels() {
    Map<String, String> levels = new TreeMap<>();
    changing.lock();
    try {
      own.keySet().forEach(name -> levels.put(name, effectiveLevel(name)));
      for (String logger : loggers.keySet()) {
        // List the logger's packages too, because a package's level applies to all loggers in it.
        for (String name = logger; !name.isEmpty(); name = parent(name)) {
          levels.put(name, effectiveLevel(name));
        }
      }
    } finally {
      changing.unlock();
    }
    return levels;
  }

  @Override
  public void change(String logger, Optional<String> level) {
    changing.lock();
    try {
      level.ifPresentOrElse(text -> own.put(logger, text), () -> own.remove(logger));
      loggers.forEach((name, each) -> each.setThreshold(Threshold.of(effectiveLevel(name))));
    } finally {
      changing.unlock();
    }
  }
}
