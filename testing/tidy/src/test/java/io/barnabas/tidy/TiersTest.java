package io.barnabas.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** CI tells the simulations by a tag, and runs them beside the other tests. */
class TiersTest {
  private static final Pattern SCALED = Pattern.compile("Seeds\\.scaled\\(");
  private static final Pattern TAGGED = Pattern.compile("@Tag\\(\"seeded\"\\)");

  @Test
  void testsWhoseSeedsScaleDownAreTagged() throws IOException {
    List<String> untagged = new ArrayList<>();
    for (Path file : Sources.javaFiles()) {
      String source = Files.readString(file);
      if (SCALED.matcher(source).find() && !TAGGED.matcher(source).find()) {
        untagged.add(Sources.name(file));
      }
    }
    assertThat(untagged).isEmpty();
  }
}
