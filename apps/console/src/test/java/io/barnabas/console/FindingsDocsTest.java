package io.barnabas.console;

import static io.barnabas.console.ReferencePage.code;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.balancer.BalancerCause;
import io.barnabas.admin.explain.client.ClientCause;
import io.barnabas.admin.explain.group.GroupProblem;
import io.barnabas.admin.explain.mirror.MirrorCause;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The page has a row for each cause of a finding. The meanings are edited in the page. */
class FindingsDocsTest {
  private static final Map<String, Class<? extends Cause>> SECTIONS =
      Map.of(
          "Findings about nodes and the quorum", ClusterCause.class,
          "Findings about topics and partitions", TopicCause.class,
          "Findings about groups and queues", GroupProblem.class,
          "Findings about clients", ClientCause.class,
          "Findings about mirrors", MirrorCause.class,
          "Findings about the balancer", BalancerCause.class);

  @Test
  void thePageDescribesEachFinding() throws IOException {
    ReferencePage page = new ReferencePage("findings.md");
    SECTIONS.forEach((heading, type) ->
        page.table(
            heading,
            Arrays.<Cause>stream(type.getEnumConstants())
                .sorted(Comparator.comparing(Cause::name))
                .map(cause ->
                    List.of(
                        code(cause.name()),
                        cause.severity().name().toLowerCase(Locale.ROOT),
                        cause.scope().name().toLowerCase(Locale.ROOT),
                        page.edited(heading, code(cause.name()), 3)))));
    page.assertCurrent();
  }

  @Test
  void eachEnumOfCausesHasASection() throws IOException {
    assertThat(ReferencePage.inSources("apps/admin/src/main", "(\\w+) implements Cause\\b"))
        .map(match -> match.group(1))
        .hasSameElementsAs(SECTIONS.values().stream().map(Class::getSimpleName).toList());
  }
}
