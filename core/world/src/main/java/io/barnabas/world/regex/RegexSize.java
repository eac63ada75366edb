package io.barnabas.world.regex;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates the size of a regular expression after compilation. The compiler expands each counted
 * repetition, so thirty characters can produce a billion instructions. This class reads the syntax
 * as RE2 does, and leaves validation to RE2.
 */
public final class RegexSize {
  /**
   * The maximum size of one expression, both in characters of its text and in instructions of its
   * compiled program.
   */
  public static final int MAX_STEPS = 5_000;

  /** The maximum nesting depth of parenthesized groups. */
  private static final int MAX_DEPTH = 100;

  /** Counting stops at this size, so that the product of two sizes cannot overflow. */
  private static final long TOO_LARGE = 1L << 30;

  /** The running size of a group whose closing parenthesis has not been read yet. */
  private static final class Group {
    private long steps;

    /** The size of the group's last element, to which a repetition would apply. */
    private long last;

    void add(long size) {
      steps = Math.min(TOO_LARGE, steps + last);
      last = size;
    }

    long totalSteps() {
      return Math.min(TOO_LARGE, steps + last);
    }
  }

  private final String regex;
  private final Deque<Group> open = new ArrayDeque<>();
  private int next;

  private RegexSize(String regex) {
    this.regex = regex;
    open.push(new Group());
  }

  /** Whether the expression is small enough to be compiled. */
  public static boolean isWithinSizeLimit(String regex) {
    return regex.length() <= MAX_STEPS && new RegexSize(regex).steps() <= MAX_STEPS;
  }

  private long steps() {
    while (next < regex.length() && open.size() <= MAX_DEPTH) {
      readOne();
    }
    return open.size() > MAX_DEPTH
        ? TOO_LARGE
        : open.stream()
            .mapToLong(Group::totalSteps)
            .reduce(0, (a, b) -> Math.min(TOO_LARGE, a + b));
  }

  private void readOne() {
    char c = regex.charAt(next);
    switch (c) {
      case '(' -> {
        open.push(new Group());
        next++;
      }
      case ')' -> closeGroup();
      case '[' -> {
        skipClass();
        innermost().add(1);
      }
      case '\\' -> readEscape();
      case '{' -> readRepetition();
      case '*', '+', '?' -> {
        innermost().last++;
        next++;
      }
      default -> {
        innermost().add(1);
        next++;
      }
    }
  }

  private Group innermost() {
    return open.element();
  }

  /**
   * Ends the innermost group and adds its size to the enclosing one. A group needs two extra
   * instructions, which record where it begins and ends.
   */
  private void closeGroup() {
    next++;
    if (open.size() > 1) {
      long all = open.pop().totalSteps() + 2;
      innermost().add(all);
    }
  }

  private void readEscape() {
    if (regex.startsWith("\\Q", next)) {
      int end = regex.indexOf("\\E", next + 2);
      int stop = end < 0 ? regex.length() : end;
      for (int i = next + 2; i < stop; i++) {
        innermost().add(1);
      }
      next = end < 0 ? stop : stop + 2;
      return;
    }
    skipEscape();
    innermost().add(1);
  }

  /** Skips a backslash and the rest of its escape sequence. */
  private void skipEscape() {
    boolean named =
        next + 2 < regex.length()
            && "pPx".indexOf(regex.charAt(next + 1)) >= 0
            && regex.charAt(next + 2) == '{';
    int end = named ? regex.indexOf('}', next) : next + 1;
    next = end < 0 ? regex.length() : end + 1;
  }

  private void skipClass() {
    next++;
    if (next < regex.length() && regex.charAt(next) == '^') {
      next++;
    }
    boolean first = true;
    while (next < regex.length() && (first || regex.charAt(next) != ']')) {
      first = false;
      int nameEnd = regex.startsWith("[:", next) ? regex.indexOf(":]", next + 2) : -1;
      if (nameEnd >= 0) {
        next = nameEnd + 2;
      } else if (regex.charAt(next) == '\\') {
        skipEscape();
      } else {
        next++;
      }
    }
    next++;
  }

  /**
   * Reads a counted repetition such as {@code {3}}, {@code {3,}} or {@code {3,5}}, and multiplies
   * the size of the preceding element. Any other brace is a literal character.
   */
  private void readRepetition() {
    int end = regex.indexOf('}', next);
    String counts = end < 0 ? "" : regex.substring(next + 1, end);
    if (!counts.matches("[0-9]+(,[0-9]*)?")) {
      innermost().add(1);
      next++;
      return;
    }
    String[] both = counts.split(",", 2);
    long maxCount = count(both[0]);
    if (both.length == 2) {
      maxCount = both[1].isEmpty() ? maxCount + 1 : Math.max(maxCount, count(both[1]));
    }
    // Each repetition gets one more step, because it may be optional.
    innermost().last = Math.min(TOO_LARGE, (innermost().last + 1) * Math.max(1, maxCount));
    next = end + 1;
  }

  private static long count(String digits) {
    return digits.length() > 9 ? TOO_LARGE : Math.min(TOO_LARGE, Long.parseLong(digits));
  }
}
