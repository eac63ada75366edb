package io.barnabas.admin.explain;

import io.barnabas.admin.VisibleText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@code barnabas} command that a user can paste into a shell. Names of groups and clients may
 * contain any character, so they are quoted to keep the shell and the command's parser from
 * interpreting them.
 *
 * @param name the subcommand, such as {@code groups describe}
 */
public record ShellCommand(String name, List<String> arguments, List<String> options) {
  private static final Pattern PLAIN = Pattern.compile("[\\w@%+:,./-][\\w@%+=:,./-]*");

  public ShellCommand {
    arguments = List.copyOf(arguments);
    options = List.copyOf(options);
  }

  /** A command with its positional arguments. */
  public static ShellCommand of(String name, Object... arguments) {
    return new ShellCommand(
        name, Arrays.stream(arguments).map(String::valueOf).toList(), List.of());
  }

  public ShellCommand flag(String option) {
    return withOptionWords(option);
  }

  public ShellCommand option(String option, Object value) {
    String text = String.valueOf(value);
    return text.startsWith("-")
        ? withOptionWords(option + "=" + text)
        : withOptionWords(option, text);
  }

  private ShellCommand withOptionWords(String... words) {
    return new ShellCommand(
        name, arguments, Stream.concat(options.stream(), Stream.of(words)).toList());
  }

  @Override
  public String toString() {
    List<String> words = new ArrayList<>();
    if (arguments.stream().anyMatch(argument -> argument.startsWith("-"))) {
      words.addAll(options);
      words.add("--");
      words.addAll(arguments);
    } else {
      words.addAll(arguments);
      words.addAll(options);
    }
    // The parser reads @NAME as a file of arguments, and @@NAME as the word @NAME.
    return words.stream()
        .map(word -> " " + quoted(word.startsWith("@") ? "@" + word : word))
        .collect(Collectors.joining("", "barnabas " + name, ""));
  }

  private static String quoted(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    if (VisibleText.isVisible(word.replace(' ', '_'))) {
      return "'" + word.replace("'", "'\\''") + "'";
    }
    // Only this form of quotes shows an invisible character as text.
    StringBuilder text = new StringBuilder("$'");
    for (byte each : word.getBytes(StandardCharsets.UTF_8)) {
      boolean isPlain = each >= ' ' && each <= '~' && each != '\'' && each != '\\';
      text.append(isPlain ? String.valueOf((char) each) : "\\" + octal(each));
    }
    return text.append('\'').toString();
  }

  /**
   * Formats a byte as exactly three octal digits, so that a following digit cannot extend the shell
   * escape.
   */
  private static String octal(byte value) {
    return Integer.toOctalString(0x200 | Byte.toUnsignedInt(value)).substring(1);
  }
}
