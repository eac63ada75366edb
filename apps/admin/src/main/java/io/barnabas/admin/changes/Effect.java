package io.barnabas.admin.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What a change would do, in a form in which two previews can be compared. A confirmation computes
 * its preview again, and goes on only if the preview that the user saw covers the new one. A
 * preview covers another if it has each of the other's parts, with a limit that is not exceeded.
 */
public record Effect(List<Part> parts) {
  public static final Effect NONE = new Effect(List.of());

  /** The most parts that a {@link #state} lists one by one, so that it fits into a URL. */
  private static final int MAX_LISTED_PARTS = 200;

  private static final int MAX_SENTENCES = 5;

  /**
   * One consequence of a change.
   *
   * @param kind identifies the consequence in both previews, and so leaves out the amount
   * @param sentence describes it in a refusal
   * @param limit the largest amount to which a user agrees by confirming this one
   */
  public record Part(String kind, String sentence, long amount, long limit) {
    /** A consequence without an amount. */
    public static Part of(String sentence) {
      return of(sentence, sentence);
    }

    public static Part of(String kind, String sentence) {
      return atMost(kind, sentence, 0);
    }

    /** A consequence whose amount may shrink before the confirmation, but not grow. */
    public static Part atMost(String kind, String sentence, long amount) {
      return new Part(kind, sentence, amount, amount);
    }

    /** Returns this part for one of several subjects of a change, such as a topic. */
    public Part about(String subject) {
      return new Part(subject + ": " + kind, subject + ": " + sentence, amount, limit);
    }

    private String key() {
      long hash = UUID.nameUUIDFromBytes(kind.getBytes(UTF_8)).getLeastSignificantBits();
      return Long.toUnsignedString(hash, Character.MAX_RADIX);
    }
  }

  public Effect {
    parts = List.copyOf(parts);
  }

  /** Returns a short text that stands for this effect, which a client sends back to confirm it. */
  public String state() {
    return listed().limits().entrySet().stream()
        .map(it -> it.getKey() + "-" + it.getValue())
        .collect(Collectors.joining(".", "e.", ""));
  }

  /**
   * Checks that this effect is no worse than the one that the user saw.
   *
   * @throws AdminException that names what is new or worse
   */
  public void requireCoveredBy(Effect shown) {
    requireWithin(shown.limits());
  }

  /**
   * Checks that this effect is no worse than the one whose {@link #state} a client has sent back.
   *
   * @throws AdminException that names what is new or worse
   */
  public void requireCoveredBy(String state) {
    if (!state.startsWith("e.")) {
      throw notAState();
    }
    Map<String, Long> limits = new HashMap<>();
    for (String part : state.substring(2).split("\\.", -1)) {
      if (part.matches("[0-9a-z]+-[0-9]{1,18}")) {
        int dash = part.indexOf('-');
        limits.put(part.substring(0, dash), Long.parseLong(part.substring(dash + 1)));
      } else if (!part.isEmpty()) {
        throw notAState();
      }
    }
    listed().requireWithin(limits);
  }

  private static InvalidArgumentException notAState() {
    return new InvalidArgumentException("Confirm a change with the state of its preview.");
  }

  private void requireWithin(Map<String, Long> limits) {
    List<String> worse =
        parts.stream()
            .filter(it -> it.amount() > limits.getOrDefault(it.key(), -1L))
            .map(Part::sentence)
            .limit(MAX_SENTENCES)
            .toList();
    if (!worse.isEmpty()) {
      throw new AdminException(
          "Nothing was done, because the effect has changed meanwhile. %s Check the preview again."
              .formatted(String.join(" ", worse)));
    }
  }

  private Map<String, Long> limits() {
    return parts.stream()
        .collect(Collectors.toMap(Part::key, Part::limit, Math::max, TreeMap::new));
  }

  /** Folds the parts that a state has no space for into one part, which must stay as it is. */
  private Effect listed() {
    if (parts.size() <= MAX_LISTED_PARTS) {
      return this;
    }
    List<Part> listed = new ArrayList<>(parts.subList(0, MAX_LISTED_PARTS));
    String rest =
        parts.stream()
            .skip(MAX_LISTED_PARTS)
            .map(it -> it.key() + it.amount())
            .collect(Collectors.joining(" "));
    listed.add(Part.of(rest, "The end of the long list of consequences differs."));
    return new Effect(listed);
  }
}
