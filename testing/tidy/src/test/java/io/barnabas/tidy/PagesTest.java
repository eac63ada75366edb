package io.barnabas.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's links lead somewhere. */
class PagesTest {
  /** A link's target. A Kerberos rule, as in RULE:[1:$1](.*), only looks like one. */
  private static final Pattern LINK =
      Pattern.compile("(?<!\\$\\d)]\\((?!https?:)([^)#]*)#?([^)]*)\\)");

  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)");

  private final List<Path> pages = new ArrayList<>();

  PagesTest() throws IOException {
    try (Stream<Path> top = Files.list(Sources.root());
        Stream<Path> docs = Files.walk(Sources.root().resolve("docs"))) {
      Stream.concat(top, docs).filter(it -> it.toString().endsWith(".md")).forEach(pages::add);
    }
  }

  @Test
  void eachLinkLeadsToAFileOrAHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages) {
      for (MatchResult link : LINK.matcher(Files.readString(page)).results().toList()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        String anchor = link.group(2);
        if (!Files.exists(target) || !(anchor.isEmpty() || anchors(target).contains(anchor))) {
          broken.add(Sources.name(page) + ": " + link.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void eachAlertPointsToItsOwnRunbook() throws IOException {
    String page = "docs/troubleshooting/alerts.md";
    String rules = Files.readString(Sources.root().resolve("packaging/monitoring/alerts.yml"));
    List<String> alerts = new ArrayList<>();
    for (String rule : Stream.of(rules.split("- alert: ", -1)).skip(1).toList()) {
      String anchor = rule.lines().findFirst().orElseThrow().toLowerCase(Locale.ROOT);
      assertThat(rule).contains("runbook: " + page + "#" + anchor + "\n");
      alerts.add(anchor);
    }

    assertThat(anchors(Sources.root().resolve(page)))
        .filteredOn(anchor -> anchor.startsWith("barnabas"))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(alerts);
  }

  /** As GitHub derives them from the headings. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page))
        .results()
        .map(it -> it.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
        .map(it -> it.replace(' ', '-'))
        .toList();
  }
}
