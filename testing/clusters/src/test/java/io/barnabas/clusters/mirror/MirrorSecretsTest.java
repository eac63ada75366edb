package io.barnabas.clusters.mirror;

import static io.barnabas.clusters.fixtures.MirroredPair.MIRROR;
import static io.barnabas.clusters.fixtures.MirroredPair.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.server.NodeCatalog;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mirror's credentials that refer to the nodes' config providers. */
class MirrorSecretsTest {
  private static final String SECRET = "nobody-may-see-this";
  private static final String SOURCE = "n11:9092";

  @TempDir private Path directory = Path.of("target");
  private final Map<String, String> node = new HashMap<>();

  @BeforeEach
  void provide() throws IOException {
    Path allowed = Files.createDirectory(directory.resolve("mirror"));
    Files.writeString(allowed.resolve("secrets"), "password=" + SECRET);
    Files.writeString(directory.resolve("own"), "password=" + SECRET);
    node.put("config.providers", "file,open,env,own");
    node.put("mirror.config.providers", "file,open,env");
    node.put("mirror.config.providers.sources", SOURCE);
    node.put("config.providers.file.class", "FileConfigProvider");
    node.put("config.providers.file.param.allowed.paths", allowed.toString());
    node.put("config.providers.open.class", "FileConfigProvider");
    node.put("config.providers.own.class", "FileConfigProvider");
    node.put("config.providers.own.param.allowed.paths", directory.toString());
    node.put("config.providers.env.class", "EnvVarConfigProvider");
    node.put("config.providers.env.param.allowlist.pattern", "MIRROR_.*");
  }

  private MirrorSource resolved(String servers, String reference) throws Exception {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    String password = reference.replace("DIR", directory.toString());
    return new SourceResources(world, NodeCatalog.SETTINGS.parse(node), Optional.empty())
        .withSecretsResolved(new MirrorSource(servers, Map.of("sasl.password", password)));
  }

  @Test
  void onlyAWholeValueIsAReference() throws Exception {
    assertThat(resolved(SOURCE, "${file:DIR/mirror/secrets:password}").settings())
        .containsValue(SECRET);
    assertThat(resolved("n2:1", "a${file:b:c}").settings()).containsValue("a${file:b:c}");
  }

  @ParameterizedTest
  @CsvSource({
    "n11:9092, ${own:DIR/own:password}, mirror.config.providers of",
    "n11:9092, ${open:DIR/own:password}, allowed.paths must limit",
    "n11:9092, ${file:DIR/own:password}, no such value",
    "n11:9092, ${file:DIR/mirror/../own:password}, no such value",
    "n11:9092, ${file:DIR/mirror/secrets:other}, no such value",
    "n11:9092, ${file:DIR/mirror/missing:password}, no such value",
    "n11:9092, ${env:PATH}, no such value",
    "n2:9092, ${file:DIR/mirror/secrets:password}, mirror.config.providers.sources",
    "'n11:9092,n2:9092', ${file:DIR/mirror/secrets:password}, mirror.config.providers.sources"
  })
  void aNodeResolvesOnlyWhatItsOperatorHasAllowed(String servers, String reference, String why) {
    assertThatThrownBy(() -> resolved(servers, reference))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining(why)
        .hasMessageNotContaining(SECRET);
  }

  @Test
  void aUserNameIsNoReferenceBecauseBothClustersLogIt() throws Exception {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    SourceResources sources =
        new SourceResources(world, NodeCatalog.SETTINGS.parse(node), Optional.empty());
    String reference = "${file:%s/mirror/secrets:password}".formatted(directory);

    assertThatThrownBy(() ->
            sources.withSecretsResolved(
                new MirrorSource(SOURCE, Map.of("sasl.username", reference))))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("sasl.username cannot refer")
        .hasMessageNotContaining(SECRET);
  }

  @Test
  void onlyTheReferenceIsStoredAndAChangedFileIsReadAgain() {
    Path file = directory.resolve("mirror/secrets");
    Map<String, String> settings = Map.of("sasl.password", "${file:%s:password}".formatted(file));
    MirroredPair.run(
        1,
        1,
        node,
        pair -> {
          assertThat(pair.ask(1, MirroredPair.creation("n1:9092", settings, ".*")).errorMessage())
              .contains("mirror.config.providers.sources");
          pair.direct(MirroredPair.creation(SOURCE, settings, ".*"));
          pair.awaitPhase(Phase.COPYING);
          assertThat(pair.target().newest().mirrors().mirror(MIRROR))
              .hasValueSatisfying(it -> assertThat(it.source().settings()).isEqualTo(settings));

          Files.delete(file);
          pair.awaitNote(Kind.SOURCE, "cannot resolve sasl.password");
          Files.writeString(file, "password=another");
          pair.await("the note goes", () -> pair.notes(Kind.SOURCE).isEmpty());
          write(pair.source(), 0, "a");
          pair.awaitCopied(1);
        });
  }
}
