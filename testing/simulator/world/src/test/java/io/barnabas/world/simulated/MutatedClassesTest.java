package io.barnabas.world.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.util.List;
import org.junit.jupiter.api.Test;

class MutatedClassesTest {
  private static final String SUM = Sum.class.getName();

  /** A program with a rule: the sum of 2 and 3 is 5. */
  static final class Sum {
    private Sum() {}

    static int of(int a, int b) {
      return Math.addExact(a, b);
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

  private static Mutation call(String method) {
    return Mutation.call(SUM, "of", ClassDesc.of("java.lang.Math"), method, CodeBuilder::pop);
  }

  @Test
  void oneBugAtATimeIsActive() throws Exception {
    SafetyRule harmless = rule(Mutation.body(SUM, "of", code -> code.iconst_5().ireturn()));
    SafetyRule harmful = rule(call("addExact"));
    MutatedClasses classes = new MutatedClasses(List.of(harmless, harmful));
    assertThat(classes.failure(harmless, 1, 10)).isEmpty();
    assertThat(classes.failure(harmful, 1, 10))
        .hasValueSatisfying(s -> assertThat(s).contains("run 1", "seed 2"));
    assertThat(classes.failure(harmless, 1, 10)).isEmpty();
  }

  @Test
  void theSearchGoesOnAfterAFailureWithOtherSigns() throws Exception {
    SafetyRule rule =
        new SafetyRule("any", Sum.class, _ -> true, "Error: seed 3", call("addExact"));
    MutatedClasses classes = new MutatedClasses(List.of(rule));
    assertThat(classes.failure(rule, 1, 10).orElseThrow()).startsWith("run 3, seed 3");
    assertThat(classes.failure(rule, 4, 10).orElseThrow()).startsWith("run 1, seed 4");
  }

  @Test
  void aSeedThatAlsoFailsWithoutTheBugHasNotFoundIt() {
    SafetyRule rule = new SafetyRule("any", Broken.class, seed -> true, "seed", call("addExact"));
    assertThatThrownBy(() -> new MutatedClasses(List.of(rule)).failure(rule, 7, 10))
        .hasMessage("Seed 7 also fails without the bug")
        .hasRootCauseMessage("seed 7");
  }

  @Test
  void aTestOfItsOwnMayGuardARule() throws Exception {
    SafetyRule harmless = ofTest(Mutation.body(SUM, "of", code -> code.iconst_5().ireturn()));
    SafetyRule harmful = ofTest(call("addExact"));
    MutatedClasses classes = new MutatedClasses(List.of(harmless, harmful));
    assertThat(classes.failure(harmless, 0, 10)).isEmpty();
    assertThat(classes.failure(harmful, 0, 10).orElseThrow()).contains("run 1", "the sum");
  }

  private static SafetyRule ofTest(Mutation bug) {
    return SafetyRule.ofTest("2 and 3 are 5", SumCheck.class, "twoAndThreeAreFive", "sum", bug);
  }

  @Test
  void aBugInCodeThatIsNotThereAnyMoreFails() {
    assertMissing(Mutation.body(SUM, "gone", CodeBuilder::return_), "There is no " + SUM + ".gone");
    assertMissing(call("gone"), "There is no call of Math.gone in " + SUM + ".of any more");
  }

  private static void assertMissing(Mutation bug, String message) {
    SafetyRule rule = rule(bug);
    assertThatThrownBy(() -> new MutatedClasses(List.of(rule)).failure(rule, 1, 1))
        .hasStackTraceContaining(message);
  }
}
