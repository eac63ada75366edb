package io.barnabas.formats.jsonschema;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.barnabas.formats.schema.Steps;
import io.barnabas.world.regex.RegexSize;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The regular expressions of schemas. RE2 matches in linear time, and has no look-around. */
final class Patterns {
  /** The units of matching work (characters times instructions) that count as one step. */
  private static final int MATCH_STEPS = 256;

  private static final int COMPILE_STEPS = 4;

  /**
   * The total size of compiled patterns at which the cache is cleared, which corresponds to about 1
   * MiB.
   */
  private static final int MAX_KEPT_INSTRUCTIONS = 20_000;

  private static final java.util.regex.Pattern START =
      java.util.regex.Pattern.compile("\\^([\\w-]{1,64})(?![?*{])");

  private final Steps steps;
  private final Map<String, Optional<Pattern>> compiled = new HashMap<>();
  private long keptInstructions;

  /** Creates a matcher that charges its work to the given steps. Not thread-safe. */
  Patterns(Steps steps) {
    this.steps = steps;
  }

  /** Whether a part of the text matches; empty if the expression cannot be run. */
  Optional<Boolean> finds(String regex, String text) {
    steps.consume(1);
    if (keptInstructions > MAX_KEPT_INSTRUCTIONS) {
      compiled.clear();
      keptInstructions = 0;
    }
    return compiled
        .computeIfAbsent(regex, this::compile)
        .map(pattern -> {
          steps.consume((long) pattern.programSize() * text.length() / MATCH_STEPS);
          return pattern.matcher(text).find();
        });
  }

  /** Whether no text matches both expressions, because they require different first letters. */
  boolean areDisjoint(String one, String other) {
    steps.consume(1 + ((long) one.length() + other.length()) / 256);
    String first = literalPrefix(one);
    String second = literalPrefix(other);
    return !first.startsWith(second) && !second.startsWith(first);
  }

  /** The letters with which each text that an expression matches begins; perhaps none. */
  private static String literalPrefix(String regex) {
    java.util.regex.Matcher literal = START.matcher(regex);
    return regex.indexOf('|') < 0 && literal.lookingAt() ? literal.group(1) : "";
  }

  private Optional<Pattern> compile(String regex) {
    String translated = regex.replaceAll("(?<!\\\\)\\\\u(\\p{XDigit}{4})", "\\\\x{$1}");
    try {
      Optional<Pattern> pattern =
          Optional.of(translated).filter(RegexSize::isWithinSizeLimit).map(Pattern::compile);
      int instructions = pattern.map(Pattern::programSize).orElse(regex.length());
      keptInstructions += instructions;
      steps.consume(instructions / COMPILE_STEPS);
      return pattern;
    } catch (PatternSyntaxException e) {
      return Optional.empty();
    }
  }
}
