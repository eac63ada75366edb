package io.barnabas.metadata.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The settings of brokers, as far as the cluster has a say in them.
 *
 * @param changeable the settings that can be changed while brokers run
 * @param atStart the names of all other settings
 * @param nearest gives, for a name and a value that Kafka takes and nodes do not, the value that
 *     counts instead; else the same value
 */
public record BrokerSettings(
    ConfigDef changeable, Set<String> atStart, BinaryOperator<String> nearest) {
  private static final String LISTENER = "listener.name.";

  /** A response names at most so many settings, and only counts the rest. */
  private static final int MAX_NAMED = 5;

  public BrokerSettings {
    atStart = Set.copyOf(atStart);
  }

  /** For settings whose values all count as they are. */
  public BrokerSettings(ConfigDef changeable, Set<String> atStart) {
    this(changeable, atStart, (_, value) -> value);
  }

  /**
   * The name without those of a listener and a SASL mechanism, which may have their own values of a
   * setting.
   */
  public static String withoutListener(String name) {
    int end = name.indexOf('.', LISTENER.length());
    if (!name.startsWith(LISTENER) || end < 0) {
      return name;
    }
    String rest = name.substring(end + 1);
    String ofMechanism = rest.substring(rest.indexOf('.') + 1);
    return ofMechanism.startsWith("sasl.") || ofMechanism.equals("connections.max.reauth.ms")
        ? ofMechanism
        : rest;
  }

  /** The name of a setting in hours or minutes, in its form with milliseconds. */
  static String inMillis(String name) {
    return name.replaceFirst("\\.(hours|minutes)$", ".ms");
  }

  /**
   * The reason why these settings cannot be changed. Names only a few of them: a request can have
   * any number, and the controller's other work waits meanwhile.
   */
  public String refusal(Set<String> names) {
    Set<String> all = new TreeSet<>(atStart);
    all.addAll(changeable.names());
    Set<String> known = new TreeSet<>(names);
    known.removeIf(name -> !all.contains(withoutListener(name)));
    List<String> sentences = new ArrayList<>();
    if (!known.isEmpty()) {
      sentences.add(
          "Cannot update these configs dynamically: %s%s.".formatted(first(known), others(known))
              + " Set them in the brokers' files, and restart the brokers.");
    }
    first(known).stream()
        .map(BrokerSettings::inMillis)
        .distinct()
        .filter(changeable.names()::contains)
        .forEach(name -> sentences.add("Or set %s, which needs no restart.".formatted(name)));
    if (known.stream().anyMatch(name -> withoutListener(name).startsWith("ssl."))) {
      sentences.add(
          "New certificates need no restart: write them to the files that the brokers have.");
    }
    Set<String> unknown = new TreeSet<>(names);
    unknown.removeAll(known);
    first(unknown).forEach(name -> sentences.add(SimilarName.noSetting(name, all)));
    if (unknown.size() > MAX_NAMED) {
      sentences.add("Nor are there %s others.".formatted(unknown.size() - MAX_NAMED));
    }
    return String.join(" ", sentences);
  }

  private static List<String> first(Set<String> names) {
    return names.stream().limit(MAX_NAMED).toList();
  }

  private static String others(Set<String> names) {
    return names.size() > MAX_NAMED ? " and %s others".formatted(names.size() - MAX_NAMED) : "";
  }
}
