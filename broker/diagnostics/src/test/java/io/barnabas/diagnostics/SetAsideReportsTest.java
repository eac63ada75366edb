package io.barnabas.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Access;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.replicas.Losses;
import io.barnabas.reports.replicas.SetAsideQuery;
import io.barnabas.reports.replicas.SetAsideReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class SetAsideReportsTest {
  private static final String LONG = "x".repeat(249);
  private static final String SUFFIX = ".FXbMCkGqXK32Rw45QQboog-damaged";
  private static final ClusterImage IMAGE =
      ClusterImage.empty("").apply(List.of(new MetadataRecord.TopicCreated(LONG, new Uuid(1, 2))));
  private static final SetAsideReports REPORTS =
      new SetAsideReports(
          IMAGE,
          List.of(
              folder("words", 0, "Why."),
              folder("words", 1, "Why."),
              folder(LONG.substring(0, 255 - "-0".length() - SUFFIX.length()), 0, "Why."),
              new Damaged(
                  Path.of("/data/write-ahead" + SUFFIX),
                  Optional.empty(),
                  9,
                  10,
                  "Why.",
                  false,
                  Optional.empty(),
                  true,
                  List.of())));

  private static Damaged folder(String topic, int number, String reason) {
    TopicPartition partition = new TopicPartition(topic, number);
    return new Damaged(
        Path.of("/data", partition + SUFFIX),
        Optional.of(partition),
        number,
        10,
        reason,
        false,
        Optional.empty(),
        true,
        List.of());
  }

  private static SetAsideQuery of(String topic) {
    return new SetAsideQuery(Optional.of(topic), OptionalInt.empty());
  }

  @Test
  void aQuerySelectsTheFoldersOfItsTopicAndPartition() {
    assertThat(REPORTS.report(SetAsideQuery.ALL, Access.UNLIMITED).total()).isEqualTo(4);
    assertThat(REPORTS.report(of("words"), Access.UNLIMITED).total()).isEqualTo(2);
    assertThat(REPORTS.report(of(LONG), Access.UNLIMITED).total()).isEqualTo(1);
    SetAsideQuery second = new SetAsideQuery(Optional.of("words"), OptionalInt.of(1));
    assertThat(REPORTS.report(second, Access.UNLIMITED).newest())
        .extracting(SetAsideReport.Folder::path)
        .containsExactly(Optional.of("/data/words-1" + SUFFIX));
  }

  @Test
  void pathsAndReasonsNeedDescribeOnTheCluster() {
    Access topics = (_, type, _) -> type == ResourceType.TOPIC;
    assertThat(Json.of(REPORTS.report(of("words"), topics)))
        .contains("words-1")
        .doesNotContain("/data", "Why");
    assertThatThrownBy(() -> REPORTS.report(SetAsideQuery.ALL, topics))
        .isInstanceOf(ClusterAuthorizationException.class);
  }

  @Test
  void hiddenTopicsAreNeitherNamedNorCounted() {
    Access access = (_, _, name) -> !name.equals("words") && !name.equals(LONG);
    SetAsideReport report = REPORTS.report(SetAsideQuery.ALL, access);
    assertThat(report.total()).isEqualTo(1);
    assertThat(report.bytes()).isEqualTo(10);
    assertThat(Json.of(report)).doesNotContain("words", "xx");
    assertThatThrownBy(() -> REPORTS.report(of("words"), access))
        .isInstanceOf(TopicAuthorizationException.class);
  }

  private static Damaged loss(int number, Optional<Uuid> topicId) {
    Damaged note =
        folder(LONG.substring(0, 255 - ("-" + number + SUFFIX).length()), number, "Why.");
    return new Damaged(
        note.folder(), note.partition(), number, 10, "Why.", true, topicId, true, List.of());
  }

  private static Losses losses(List<Damaged> folders, Access access) {
    return new SetAsideReports(IMAGE, folders).report(of(LONG), access).losses().orElseThrow();
  }

  @Test
  void aLossHasItsTopicsWholeNameAndEndsWithTheTopic() {
    List<Damaged> folders =
        List.of(
            loss(0, Optional.of(new Uuid(1, 2))),
            loss(1, Optional.of(new Uuid(3, 4))),
            loss(2, Optional.empty()));
    assertThat(losses(folders, Access.UNLIMITED).newest())
        .map(it -> it.topic() + "-" + it.partition())
        .containsExactly(LONG + "-2", LONG + "-0");
    assertThat(Json.of(losses(folders, (_, type, _) -> type == ResourceType.TOPIC)))
        .contains(LONG)
        .doesNotContain("/data", "Why");
  }

  @Test
  void manyLossesAreCounted() {
    Losses losses =
        losses(
            IntStream.range(0, 500).mapToObj(i -> loss(i, Optional.of(new Uuid(1, 2)))).toList(),
            Access.UNLIMITED);
    assertThat(losses.total()).isEqualTo(500);
    assertThat(losses.newest()).hasSize(Losses.MAX_LISTED);
  }

  @Test
  void manyFoldersAreSummedUpAndReasonsStayShortText() {
    List<Damaged> many =
        IntStream.range(0, 10_000).mapToObj(i -> folder("words", i, "\033\n".repeat(250))).toList();
    SetAsideReport report =
        new SetAsideReports(IMAGE, many).report(SetAsideQuery.ALL, Access.UNLIMITED);
    assertThat(report.total()).isEqualTo(10_000);
    assertThat(report.bytes()).isEqualTo(100_000);
    assertThat(report.newest().getFirst().partition()).contains("words-9999");
    assertThat(report.newest().getFirst().reason().orElseThrow()).doesNotContain("\033", "\n");
    assertThat(Json.of(report)).hasSizeLessThan(5_000);
  }
}
