package io.barnabas.admin.units;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizesTest {
  @ParameterizedTest
  @CsvSource({"1, 1", "1000000, 1000000", "5B, 5", "500KiB, 512000", "20MiB, 20971520"})
  void aRateIsANumberWithOrWithoutAUnit(String text, long bytesPerSecond) {
    assertThat(Sizes.parseRate(text)).isEqualTo(bytesPerSecond);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "-1", "fast", "20Mib", "1.5", "0.1KiB", "9999999999999999999"})
  void malformedRatesAreRefused(String text) {
    assertThatThrownBy(() -> Sizes.parseRate(text))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessage("The rate '%s' is not like 1000000, 500KiB or 20MiB.".formatted(text));
  }
}
