package io.barnabas.coordinator;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.barnabas.world.regex.RegexSize;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/** Compiles regular expressions that clients send in requests, with a limit on their size. */
public final class ClientRegex {
  private ClientRegex() {}

  /**
   * Compiles a client's regular expression with RE2, so that a match takes time proportional to the
   * expression's size times the input's length.
   *
   * @param field the name of the request's field, for the error message
   * @throws InvalidRegularExpression if the expression is invalid or too large
   */
  public static Pattern compile(String field, String regex) {
    if (!RegexSize.isWithinSizeLimit(regex)) {
      throw new InvalidRegularExpression(
          "%s is too large: with its repetitions written out it may have %s steps"
              .formatted(field, RegexSize.MAX_STEPS));
    }
    try {
      return Pattern.compile(regex);
    } catch (PatternSyntaxException e) {
      throw new InvalidRegularExpression(
          "%s `%s` is not a valid regular expression: %s."
              .formatted(field, regex, e.getDescription()));
    }
  }
}
