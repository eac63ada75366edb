package io.barnabas.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** All sources are as google-java-format writes them. */
class FormatTest {
  /** With {@code -Dtidy.rewrite=true} the files are rewritten and the test passes. */
  private static final boolean REWRITE = Boolean.getBoolean("tidy.rewrite");

  @Test
  void sourcesAreFormatted() throws IOException {
    List<Path> unformatted =
        Sources.javaFilesWithExamples().parallelStream()
            .filter(file -> !isFormatted(file))
            .toList();
    assertThat(unformatted).as("run this test with -Dtidy.rewrite=true to format these").isEmpty();
  }

  private static boolean isFormatted(Path file) {
    try {
      String source = Files.readString(file);
      String formatted = new Formatter().formatSourceAndFixImports(source);
      if (REWRITE && !formatted.equals(source)) {
        Files.writeString(file, formatted);
      }
      return REWRITE || formatted.equals(source);
    } catch (IOException | FormatterException e) {
      throw new AssertionError(file + " cannot be formatted", e);
    }
  }
}
