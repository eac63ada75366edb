package io.barnabas.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The modules declare heap shares and background tasks, and the catalog lists them all. */
class HeapSharesTest {
  private static final String SHARES = "io.barnabas.world.heap.HeapShare";
  private static final String TASKS = "io.barnabas.world.tasks.BackgroundTask";
  private static final String CATALOG = "io.barnabas.server.NodeCatalog";

  /** Returns the constants of a type, except for those of test fixtures. */
  private static List<JavaField> constantsOf(String type) {
    return Compiled.CLASSES.stream()
        .filter(each -> !each.getPackageName().contains(".simulated"))
        .flatMap(each -> each.getFields().stream())
        .filter(field -> field.getModifiers().contains(JavaModifier.STATIC))
        .filter(field -> field.getRawType().getName().equals(type))
        .toList();
  }

  private static Stream<String> usersOf(JavaField constant) {
    return constant.getAccessesToSelf().stream()
        .map(access -> access.getOriginOwner().getName().replaceFirst("\\$.*", ""))
        .distinct()
        .filter(user -> !user.equals(constant.getOwner().getName()));
  }

  @Test
  void everyShareAndTaskIsDeclaredOutsideTheWorldAndListedInTheCatalog() {
    for (String type : List.of(SHARES, TASKS)) {
      assertThat(constantsOf(type))
          .isNotEmpty()
          .allSatisfy(constant -> {
            assertThat(constant.getOwner().getPackageName()).doesNotStartWith("io.barnabas.world");
            assertThat(usersOf(constant)).as(constant.getFullName()).contains(CATALOG);
          });
    }
  }

  @Test
  void noShareIsSpentTwiceOrNever() throws IOException {
    Allowed allowed = Allowed.read("allowed-shares.txt");
    assertThat(constantsOf(SHARES))
        .isNotEmpty()
        .allSatisfy(share ->
            assertThat(
                    usersOf(share)
                        .filter(user -> !user.equals(CATALOG))
                        .filter(user -> !allowed.allows(user, share.getName())))
                .as("the owners of " + share.getName())
                .hasSize(1));
    assertThat(allowed.unused()).as("exceptions that nothing needs").isEmpty();
  }
}
