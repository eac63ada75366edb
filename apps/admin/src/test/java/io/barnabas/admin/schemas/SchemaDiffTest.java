package io.barnabas.admin.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.schemas.SchemaDiff.Kind;
import io.barnabas.admin.schemas.SchemaDiff.Line;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SchemaDiffTest {
  private static List<String> without(Kind kind, List<Line> lines) {
    return lines.stream().filter(line -> line.kind() != kind).map(Line::text).toList();
  }

  @Test
  void theLinesGiveBothTextsWithTheFewestChanges() {
    for (long seed : Seeds.atLeast(500)) {
      SplittableRandom random = new SplittableRandom(seed);
      List<String> before =
          random.ints(random.nextInt(12), 0, 3).mapToObj(Integer::toString).toList();
      List<String> after =
          random.ints(random.nextInt(12), 0, 3).mapToObj(Integer::toString).toList();
      List<Line> lines = SchemaDiff.lines(before, after);
      assertThat(without(Kind.ADDED, lines)).as(Seeds.replayOptions(seed)).isEqualTo(before);
      assertThat(without(Kind.REMOVED, lines)).isEqualTo(after);
      assertThat(lines).hasSize(before.size() + after.size() - commonLines(before, after));
    }
  }

  private static int commonLines(List<String> one, List<String> other) {
    int[][] longest = new int[one.size() + 1][other.size() + 1];
    for (int i = 0; i < one.size(); i++) {
      for (int j = 0; j < other.size(); j++) {
        longest[i + 1][j + 1] =
            one.get(i).equals(other.get(j))
                ? longest[i][j] + 1
                : Math.max(longest[i][j + 1], longest[i + 1][j]);
      }
    }
    return longest[one.size()][other.size()];
  }

  private static SchemaText proto(String text) {
    return new SchemaText(text, Optional.of(SchemaType.PROTOBUF), List.of());
  }

  @Test
  void onlyTheLinesAroundAChangeAreShownAndNeverTooMany() {
    String same = "same\n".repeat(10);
    assertThat(SchemaDiff.of(proto(same), proto(same))).isEmpty();
    assertThat(SchemaDiff.of(proto(same + "old"), proto(same + "new")))
        .map(Line::text)
        .containsExactly("7 lines not shown", "same", "same", "same", "old", "new");
    assertThat(SchemaDiff.of(proto("a\n".repeat(100_000)), proto("b\n".repeat(100_000))))
        .hasSize(5_001)
        .endsWith(new Line(Kind.SKIPPED, "195,000 lines not shown"));
  }
}
