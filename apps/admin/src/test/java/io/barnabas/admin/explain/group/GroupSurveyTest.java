package io.barnabas.admin.explain.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupSurveyTest {
  private static Verdict withGap(Unknown.Reason reason) {
    List<Unknown> gaps = List.of(new Unknown(reason, "A gap."));
    Explanation.Builder builder = Explanation.of("The cluster", 0);
    new GroupSurvey.Result(List.of(), gaps).addTo(builder);
    Explanation explanation = builder.separatingClients().build();
    assertThat(explanation.ownVerdict()).isEqualTo(Verdict.WELL);
    assertThat(explanation.unknowns()).isEqualTo(gaps);
    return explanation.verdict();
  }

  @Test
  void anOlderReleaseAndAMissingAclAreNamedAndLeaveTheVerdict() {
    assertThat(withGap(Unknown.Reason.UNSUPPORTED)).isEqualTo(Verdict.WELL);
    assertThat(withGap(Unknown.Reason.NOT_AUTHORIZED)).isEqualTo(Verdict.WELL);
  }

  @Test
  void aGroupThatIsNotExaminedIsNotCalledAProblem() {
    assertThat(SurveyFindings.gaps(Map.of(), List.of("good"), "a broker does not respond"))
        .map(Unknown::text)
        .containsExactly(
            "1 group is not examined, because a broker does not respond: good. Run 'barnabas"
                + " explain group good' to see how it is doing.");
  }

  @Test
  void otherGapsMayHideAProblem() {
    assertThat(withGap(Unknown.Reason.NO_RESPONSE)).isEqualTo(Verdict.CANNOT_TELL);
    assertThat(withGap(Unknown.Reason.NO_HISTORY)).isEqualTo(Verdict.CANNOT_TELL);
    assertThat(withGap(Unknown.Reason.TRUNCATED)).isEqualTo(Verdict.CANNOT_TELL);
  }
}
