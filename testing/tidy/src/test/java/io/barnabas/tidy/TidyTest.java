package io.barnabas.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Limits the size of methods, files and packages, and finds unfinished code. Comments do not count
 * toward a size, and {@code allowed-sizes.txt} lists the exceptions with their reasons.
 */
class TidyTest {
  private static final int MAX_METHOD_LINES = 70;
  private static final int MAX_FILE_LINES = 500;
  private static final int MAX_PACKAGE_FILES = 30;
  private static final int MAX_LINE_CHARACTERS = 100;

  /** Written in two pieces so that this file does not hold them. */
  private static final Pattern UNFINISHED =
      Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");

  /** Writes the digits of the machine's language; {@code %s} writes a number in plain ones. */
  private static final Pattern LOCAL_DIGITS = Pattern.compile("%" + "d\\b");

  /** Words that stand where a sentence should name its subject. */
  private static final Pattern HIDDEN_SUBJECT =
      Pattern.compile("(?i)\\b(who|whom|whoever|nobody|somebody|anybody)\\b");

  private static final Pattern SHIPS =
      Pattern.compile("(core|broker|apps|testkit)/[^/]+/src/main/.*");

  private static final Pattern PACKAGE_DOC =
      Pattern.compile("\\A/\\*\\*.{40,}?\\*/\\s*@NullMarked\\s", Pattern.DOTALL);

  private final List<Path> files;
  private final Allowed allowed;
  private final List<String> violations = new ArrayList<>();

  TidyTest() throws IOException {
    files = Sources.javaFiles();
    allowed = Allowed.read("allowed-sizes.txt");
  }

  @Test
  void nothingIsTooLargeOrUnfinished() throws IOException {
    for (Path file : files) {
      checkLines(Sources.name(file), Files.readAllLines(file));
    }
    checkMethods();
    assertThat(violations).isEmpty();
    assertThat(allowed.unused())
        .as("exceptions that nothing needs")
        .allMatch(TidyTest::isOfPackage);
  }

  private static boolean isOfPackage(Allowed.Entry exception) {
    return exception.what().equals("package");
  }

  private void checkLines(String name, List<String> lines) {
    long codeLines = Sources.countCodeLines(lines.stream());
    if (codeLines > MAX_FILE_LINES && !allowed.allows(name, "file")) {
      violations.add(name + ": " + codeLines + " lines of code");
    }
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      String where = name + ":" + (i + 1) + ": ";
      if (line.length() > MAX_LINE_CHARACTERS && !allowed.allows(name, "line")) {
        violations.add(where + line.length() + " characters");
      }
      if (UNFINISHED.matcher(line).find()) {
        violations.add(where + "unfinished: " + line.strip());
      }
      if (LOCAL_DIGITS.matcher(line).find()) {
        violations.add(where + "use %s, whose digits do not depend on the locale: " + line.strip());
      }
    }
  }

  private void checkMethods() throws IOException {
    List<MethodLengths.Method> methods = MethodLengths.of(files);
    assertThat(methods).isNotEmpty();
    for (MethodLengths.Method method : methods) {
      String name = Sources.name(method.file());
      if (method.lines() > MAX_METHOD_LINES && !allowed.allows(name, method.name())) {
        violations.add(
            name
                + ":"
                + method.line()
                + ": "
                + method.name()
                + " has "
                + method.lines()
                + " lines");
      }
    }
  }

  @Test
  void sentencesInTheProgramNameTheirSubjects() throws IOException {
    List<Path> shipped =
        files.stream().filter(file -> SHIPS.matcher(Sources.name(file)).matches()).toList();
    assertThat(shipped).isNotEmpty();
    for (Path file : shipped) {
      Files.readAllLines(file).stream()
          .filter(HIDDEN_SUBJECT.asPredicate())
          .forEach(line -> violations.add(Sources.name(file) + ": " + line.strip()));
    }
    assertThat(violations).isEmpty();
  }

  @Test
  void noPackageHasTooManyFiles() {
    Map<String, Long> sizes =
        files.stream()
            .filter(file -> Sources.name(file).contains("/src/main/"))
            .collect(Collectors.groupingBy(TidyTest::modulePackage, Collectors.counting()));
    assertThat(sizes).isNotEmpty();
    sizes.forEach((name, size) -> {
      if (size > MAX_PACKAGE_FILES && !allowed.allows(name, "package")) {
        violations.add(name + ": " + size + " files");
      }
    });
    assertThat(violations).isEmpty();
    assertThat(allowed.unused())
        .as("exceptions that nothing needs")
        .noneMatch(TidyTest::isOfPackage);
  }

  @Test
  void everyPackageSaysWhatItOwns() throws IOException {
    Set<String> packages =
        files.stream().map(TidyTest::modulePackage).collect(Collectors.toCollection(TreeSet::new));
    for (Path file : files) {
      if (file.endsWith("package-info.java")
          && PACKAGE_DOC.matcher(Files.readString(file)).find()) {
        packages.remove(modulePackage(file));
      }
    }
    assertThat(packages)
        .as("packages without a package-info.java that has a doc and @NullMarked")
        .isEmpty();
  }

  /** The module and package of a file, the same for its main and its test sources. */
  private static String modulePackage(Path file) {
    return Sources.name(file.resolveSibling("")).replaceFirst("/src/(main|test)/java/", ": ");
  }
}
