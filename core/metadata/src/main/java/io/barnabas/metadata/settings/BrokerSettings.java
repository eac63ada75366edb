package io.barnabas.metadata.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Describes which broker settings can be changed through the cluster metadata.
 *
 * @param changeable the settings that can be changed while brokers run
 * @param atStart the names of all other settings, which are read only at startup
 * @param nearest maps a name and a value that Kafka accepts but Barnabas does not to the value that
 *     is used instead; other values are returned unchanged
 */
public record BrokerSettings(
    ConfigDef changeable, Set<String> atStart, BinaryOperator<String> nearest) {
  private static final String LISTENER = "listener.name.";

  /**
   * The maximum number of settings that an error message lists by name. The rest are only counted.
   */
  private static final int MAX_NAMED = 5;

  public BrokerSettings {
    atStart = Set.copyOf(atStart);
  }

  /**
   * Returns a setting's name without the prefix of a listener and a SASL mechanism, with which
   * these can have their own values.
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

  /**
   * Returns the name of the millisecond form of a setting whose name ends in ".hours" or
   * ".minutes"; other names are unchanged.
   */
  static String inMillis(String name) {
    return name.replaceFirst("\\.(hours|minutes)$", ".ms");
  }

  /**
   * Returns the error message that says why these settings cannot be changed dynamically. It lists
   * only a few of them, because a request can have any number, and the controller's other work
   * waits meanwhile.
   */
  public String refusal(Set<String> names) {
    Set<String> all = new TreeSet<>(atStart);
    all.addAll(changeable.names());
    Set<String> known = new TreeSet<>(names);
    known.removeIf(name -> !all.contains(withoutListener(name)));
    List<String> sentences = new ArrayList<>();
    if (!known.isEmpty()) {
      sentences.add(
          "Cannot update these configs dynamically: %s%s."
                  .formatted(firstFewNames(known), remainingCountText(known))
              + " Set them in the brokers' files, and restart the brokers.");
    }
    firstFewNames(known).stream()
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
    firstFewNames(unknown)
        .forEach(name -> sentences.add(SimilarName.unknownSettingMessage(name, all)));
    if (unknown.size() > MAX_NAMED) {
      sentences.add("Nor are there %s others.".formatted(unknown.size() - MAX_NAMED));
    }
    return String.join(" ", sentences);
  }

  private static List<String> firstFewNames(Set<String> names) {
    return names.stream().limit(MAX_NAMED).toList();
  }

  private static String remainingCountText(Set<String> names) {
    return names.size() > MAX_NAMED ? " and %s others".formatted(names.size() - MAX_NAMED) : "";
  }
}
