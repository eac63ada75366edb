package io.barnabas.tiering.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks of the settings, and the stores that they open in a simulation. */
class StoreSettingsTest {
  private static NodeSettings parse(String pairs) throws SettingsException {
    Map<String, String> given = new TreeMap<>(Map.of(StoreSettings.ENABLED.name(), "true"));
    for (String pair : pairs.split(" ", -1)) {
      String[] parts = pair.split("=", 2);
      given.put("remote.storage." + parts[0], parts[1]);
    }
    return SettingCatalog.of(StoreSettings.ALL).parse(given);
  }

  @ParameterizedTest
  @CsvSource({
    "s3.bucket=, needs either",
    "s3.bucket=b directory=/d, needs either",
    "s3.bucket=b s3.region=r, needs remote.storage.s3.credentials",
    "s3.bucket=b s3.credentials=profile, needs remote.storage.s3.region",
    "s3.bucket=b s3.credentials=profile s3.endpoint=http://a_b, endpoint is invalid",
    "s3.bucket=b--usw2-az1--x-s3 s3.region=r s3.credentials=profile, directory bucket",
    "s3.credentials=default, must be environment",
    "s3.endpoint=127.0.0.1:1, must be a URL",
    "s3.prefix=a/../b, must be a path"
  })
  void refusesIncompleteSettings(String pairs, String message) {
    assertThatThrownBy(() -> parse(pairs))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "directory=/store",
        "s3.bucket=b s3.endpoint=http://127.0.0.1:1 s3.credentials=profile"
      })
  void theFolderAndTheSimulatedBucketBehaveAlike(String pairs) throws SettingsException {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    ObjectStore store = StoreSettings.open(world, parse(pairs));
    world.run(() -> {
      assertThat(store.list("", "")).isEmpty();
      List<String> keys = List.of("a-b/x", "a/1/x", "a/1/y", "a/10/x", "b");
      for (String key : keys.reversed()) {
        store.put(key, UTF_8.encode(key));
      }
      assertThat(store.list("", "")).isEqualTo(keys);
      assertThat(store.list("a/1", "a/1/x")).containsExactly("a/1/y", "a/10/x");
      assertThat(store.get("b", 1)).isEqualTo(UTF_8.encode("b"));
      ByteBuffer range = ByteBuffer.allocate(3);
      store.read("a/10/x", 2, range.slice(0, 1), range.slice(1, 2));
      assertThat(range).isEqualTo(UTF_8.encode("10/"));
      assertThatIOException().isThrownBy(() -> store.read("b", 0, range));
      assertThatIOException().isThrownBy(() -> store.get("a/1/x", 4));
      store.delete("b");
      store.delete("b");
      assertThatThrownBy(() -> store.get("b", 1)).isInstanceOf(NoSuchFileException.class);
    });
  }
}
