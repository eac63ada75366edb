package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapShare;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The page's table says what the code does; {@code -Ddocs.rewrite=true} writes it. */
class HeapDocsTest {
  private static final Path PAGE = Path.of("../../docs/reference/heap.md");
  private static final String BEGIN = "<!-- Generated from HeapShare. -->\n";
  private static final String END = "<!-- End of the generated part. -->\n";

  @Test
  void theTableIsThatOfTheCode() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(page).contains(BEGIN, END);
    String expected =
        page.substring(0, page.indexOf(BEGIN))
            + BEGIN
            + table()
            + page.substring(page.indexOf(END));
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(PAGE).content().isEqualTo(expected);
  }

  private static String table() {
    StringBuilder text =
        new StringBuilder(
            """

            | share | holds | reserved | limit | at the limit |
            | --- | --- | ---: | ---: | --- |
            """);
    BigDecimal reserved = BigDecimal.ZERO;
    for (HeapShare share : NodeCatalog.HEAP_SHARES) {
      reserved = reserved.add(BigDecimal.valueOf(share.reservedPercent()));
      text.append(
          "| `%s` | %s | %s | %s%s | %s |\n"
              .formatted(
                  share.label(),
                  share.contents(),
                  percent(BigDecimal.valueOf(share.reservedPercent())),
                  percent(BigDecimal.valueOf(share.limitPercent())),
                  share.minLimitMib() == 0 ? "" : ", at least " + share.minLimitMib() + " MiB",
                  share.atLimit()));
    }
    BigDecimal account = BigDecimal.valueOf(HeapAccount.PERCENT);
    return text
        + "\nThe shares reserve %s of the heap and can borrow another %s: %s in all.\n\n"
            .formatted(percent(reserved), percent(account.subtract(reserved)), percent(account));
  }

  private static String percent(BigDecimal value) {
    return value.stripTrailingZeros().toPlainString() + " %";
  }
}
