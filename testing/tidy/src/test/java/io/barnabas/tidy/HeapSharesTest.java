package io.barnabas.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each share of the heap has one class that spends it. */
class HeapSharesTest {
  private static final String SHARES = "io.barnabas.world.heap.HeapShare";

  @Test
  void noShareIsSpentTwiceOrNever() throws IOException {
    Allowed allowed = Allowed.read("allowed-shares.txt");
    JavaClass type = Compiled.CLASSES.get(SHARES);
    List<JavaField> shares =
        type.getFields().stream().filter(field -> field.getRawType().equals(type)).toList();
    assertThat(shares)
        .isNotEmpty()
        .allSatisfy(share ->
            assertThat(
                    share.getAccessesToSelf().stream()
                        .map(access -> access.getOriginOwner().getName().replaceFirst("\\$.*", ""))
                        .distinct()
                        .filter(user -> !user.equals(SHARES))
                        .filter(user -> !allowed.allows(user, share.getName())))
                .as("the owners of " + share.getName())
                .hasSize(1));
    assertThat(allowed.unused()).as("exceptions that nothing needs").isEmpty();
  }
}
