package io.barnabas.world.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import org.junit.jupiter.api.Test;

class MutatedClassesTest {
  private static final Mutation HARMLESS = Mutation.replaceBody(Sum.class, "of", "return 5;");
  private static final Mutation HARMFUL = Mutation.replace(Sum.class, "Math.addExact(a, b)", "a");

  /** A program with a rule: the sum of 2 and 3 is 5. */
  static final class Sum {
    private Sum() {}

    static int of(int a, int b) {
      return Math.addExact(
          a, // Comments such as Math.addExact(a, b) and line breaks are ignored.
          b);
    }

    static void run(long seed) {
      if (of(2, 3) != 5) {
        throw new AssertionError("seed " + seed);
      }
    }
  }

  /** A simulation that also fails on the right program. */
  static final class Broken {
    private Broken() {}

    static void run(long seed) {
      assertThat(Sum.of(2, 3)).withFailMessage("seed " + seed).isEqualTo(6);
    }
  }

  /** A test that takes no seed. */
  static final class SumCheck {
    void twoAndThreeAreFive() {
      assertThat(Sum.of(2, 3)).as("the sum").isEqualTo(5);
    }
  }

  private static SafetyRule rule(Mutation bug) {
    return new SafetyRule("2 and 3 are 5", Sum.class, seed -> seed % 2 == 0, "seed", bug);
  }

  @Test
  void oneBugAtATimeIsActive() throws Exception {
    SafetyRule harmless = rule(HARMLESS);
    SafetyRule harmful = rule(HARMFUL);
    MutatedClasses classes = new MutatedClasses(List.of(harmless, harmful));
    assertThat(classes.failure(harmless, 1, 10)).isEmpty();
    assertThat(classes.failure(harmful, 1, 10))
        .hasValueSatisfying(s -> assertThat(s).contains("run 1", "seed 2"));
    assertThat(classes.failure(harmless, 1, 10)).isEmpty();
  }

  @Test
  void theSearchGoesOnAfterAFailureWithOtherSigns() throws Exception {
    SafetyRule rule = new SafetyRule("any", Sum.class, _ -> true, "Error: seed 3", HARMFUL);
    MutatedClasses classes = new MutatedClasses(List.of(rule));
    assertThat(classes.failure(rule, 1, 10).orElseThrow()).startsWith("run 3, seed 3");
    assertThat(classes.failure(rule, 4, 10).orElseThrow()).startsWith("run 1, seed 4");
  }

  @Test
  void aSeedThatAlsoFailsWithoutTheBugHasNotFoundIt() {
    SafetyRule rule = new SafetyRule("any", Broken.class, seed -> true, "seed", HARMFUL);
    assertThatThrownBy(() -> new MutatedClasses(List.of(rule)).failure(rule, 7, 10))
        .hasMessage("Seed 7 also fails without the bug")
        .hasRootCauseMessage("seed 7");
  }

  @Test
  void aTestOfItsOwnMayGuardARule() throws Exception {
    SafetyRule harmless = ofTest(HARMLESS);
    SafetyRule harmful = ofTest(HARMFUL);
    MutatedClasses classes = new MutatedClasses(List.of(harmless, harmful));
    assertThat(classes.failure(harmless, 0, 10)).isEmpty();
    assertThat(classes.failure(harmful, 0, 10).orElseThrow()).contains("run 1", "the sum");
  }

  private static SafetyRule ofTest(Mutation bug) {
    return SafetyRule.ofTest("2 and 3 are 5", SumCheck.class, "twoAndThreeAreFive", "sum", bug);
  }

  @Test
  void allBugsThatNoLongerFitAreListedWithTheirRules() {
    List<SafetyRule> rules =
        List.of(
            named("no method", Mutation.replaceBody(Sum.class, "gone", "")),
            named("part of a word", Mutation.replace(Sum.class, "Math.add", "Math.max")),
            named("ambiguous", Mutation.replace(Sum.class, "Sum.of(2, 3)", "5")),
            named("no class", Mutation.replace("world.Gone", "a", "b")),
            named("a field", Mutation.replace(Sum.class, "HARMFUL =", "OTHER =")),
            named("fits", HARMLESS),
            named("old name", Mutation.replace(Sum.class, "Math.addExact(a, b)", "renamed")),
            named("fits too", HARMFUL));
    assertThatThrownBy(() -> new MutatedClasses(rules))
        .message()
        .contains("update its Mutation")
        .containsPattern("\"no method\": .*MutatedClassesTest has 0 matches of `the method gone`")
        .containsPattern("\"part of a word\": .* has 0 matches")
        .containsPattern("\"ambiguous\": .* has 2 matches")
        .contains("\"no class\": there is no class io.barnabas.world.Gone")
        .contains("\"a field\": `HARMFUL =` is not in a method")
        .containsPattern("\"old name\": .* does not compile: cannot find symbol")
        .doesNotContain("\"fits");
  }

  @Test
  void aRuleWhoseTestWasRenamedIsReported() {
    SafetyRule rule = SafetyRule.ofTest("any", SumCheck.class, "gone", "sum", HARMFUL);
    assertThatThrownBy(() -> new MutatedClasses(List.of(rule)))
        .hasMessageContaining("SumCheck.gone. Update its name in the rule \"any\"");
  }

  private static SafetyRule named(String text, Mutation bug) {
    return new SafetyRule(text, Sum.class, _ -> true, "seed", bug);
  }
}
