package io.barnabas.conformance;

import io.barnabas.harness.ClassPaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which test classes have passed on Apache Kafka as they are now, noted in {@value #NOTES} by a
 * digest of their sources. What a test says of Kafka changes only with the test or with Kafka, so a
 * class that is noted need not run there again.
 */
final class KafkaAgreement {
  private static final String NOTES = "agreed-with-kafka.txt";
  private static final Path LOCK = Path.of("target", NOTES + ".lock");
  private static final Path SOURCES = Path.of("src");

  /** Its name has Kafka's version. */
  private static final Pattern KAFKA_JAR = Pattern.compile("kafka_[^/\\\\]*\\.jar");

  /** What npm puts there, by versions that package.json has. */
  private static final Path INSTALLED = SOURCES.resolve("test/javascript/node_modules");

  private static final Pattern WORD = Pattern.compile("\\w+");

  private KafkaAgreement() {}

  static boolean isNoted(Class<?> test) {
    try {
      return digest(test)
          .equals(notes(Files.readAllLines(Path.of(NOTES))).get(test.getSimpleName()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Notes a class that has passed. Other JVMs may note theirs at the same time. */
  static void note(Class<?> test) {
    // Not of the notes themselves: a lock ends as soon as its file is closed anywhere in this JVM.
    try (FileChannel lock =
            FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var _ = lock.lock()) {
      Map<String, String> notes = notes(Files.readAllLines(Path.of(NOTES)));
      notes.put(test.getSimpleName(), digest(test));
      Files.write(
          Path.of(NOTES),
          notes.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, String> notes(List<String> lines) {
    Map<String, String> notes = new TreeMap<>();
    for (String line : lines) {
      int blank = line.indexOf(' ');
      notes.put(line.substring(0, blank), line.substring(blank + 1));
    }
    return notes;
  }

  /** Of the class and of all files of this module that it names, directly or through others. */
  private static String digest(Class<?> test) throws IOException {
    Map<String, List<Path>> byName;
    try (Stream<Path> files = Files.walk(SOURCES)) {
      byName =
          files
              .filter(file -> Files.isRegularFile(file) && !file.startsWith(INSTALLED))
              .collect(Collectors.groupingBy(KafkaAgreement::name));
    }
    TreeSet<Path> reached = new TreeSet<>();
    Deque<String> names = new ArrayDeque<>(List.of(test.getSimpleName()));
    while (!names.isEmpty()) {
      for (Path file : byName.getOrDefault(names.remove(), List.of())) {
        if (reached.add(file) && file.toString().endsWith(".java")) {
          WORD.matcher(Files.readString(file))
              .results()
              .map(MatchResult::group)
              .forEach(names::add);
        }
      }
    }
    MessageDigest digest = sha256();
    KAFKA_JAR
        .matcher(ClassPaths.readFrom(Path.of("target")).kafka())
        .results()
        .forEach(jar -> digest.update(jar.group().getBytes(StandardCharsets.UTF_8)));
    for (Path file : reached) {
      digest.update(Files.readAllBytes(file));
    }
    return HexFormat.of().formatHex(digest.digest(), 0, 16);
  }

  private static String name(Path file) {
    String name = file.getFileName().toString();
    int end = name.indexOf('.');
    return end < 0 ? name : name.substring(0, end);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
