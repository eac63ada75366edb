package io.barnabas.cluster.configs;

import static io.barnabas.api.simulated.ControlNode.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.SettingCatalog;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LoggerLevelsHandlerTest {
  /** Loggers with levels, in memory. */
  private record Levels(Map<String, String> levels) implements LoggerLevels {
    @Override
    public void change(String logger, Optional<String> level) {
      level.ifPresentOrElse(text -> levels.put(logger, text), () -> levels.remove(logger));
    }
  }

  private static void run(ControlNode.Body body) {
    Declarations ofGroups =
        new Declarations.Builder().build(reader -> reader.keep(GroupBounds.DEFAULTS));
    ControlNode.run(SettingCatalog.of(ofGroups), body);
  }

  private static AlterConfigsResource resource(
      ConfigResource.Type type, String name, String setting, String value) {
    AlterConfigsResource resource =
        new AlterConfigsResource().setResourceType(type.id()).setResourceName(name);
    resource.configs().add(new AlterableConfig().setName(setting).setValue(value));
    return resource;
  }

  private static Map<Byte, Errors> alter(
      ControlNode node, Optional<LoggerLevels> levels, AlterConfigsResource... resources) {
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    List.of(resources).forEach(each -> request.resources().add(each));
    LoggerLevelsHandler handler =
        new LoggerLevelsHandler(
            new IncrementalAlterConfigsHandler(
                new ConfigWriter(
                    node::image,
                    node.writer(),
                    node.settings(),
                    _ -> CompletableFuture.completedFuture(Set.of()),
                    Optional.empty())),
            1,
            levels);
    Map<Byte, Errors> errors = new TreeMap<>();
    ask(handler, 1, request, IncrementalAlterConfigsResponseData.class)
        .responses()
        .forEach(each -> errors.put(each.resourceType(), Errors.forCode(each.errorCode())));
    return errors;
  }

  @Test
  void levelsOfLoggersAreChangedHereAndOtherSettingsByTheController() {
    byte loggers = ConfigResource.Type.BROKER_LOGGER.id();
    byte group = ConfigResource.Type.GROUP.id();
    Levels levels = new Levels(new TreeMap<>(Map.of("root", "INFO", "a.B", "INFO")));
    run(node -> {
      Map<Byte, Errors> errors =
          alter(
              node,
              Optional.of(levels),
              resource(ConfigResource.Type.BROKER_LOGGER, "1", "a.B", "DEBUG"),
              resource(ConfigResource.Type.GROUP, "g", "nope", "1"));
      assertThat(errors).isEqualTo(Map.of(loggers, Errors.NONE, group, Errors.INVALID_CONFIG));
      assertThat(levels.levels()).containsEntry("a.B", "DEBUG").containsEntry("root", "INFO");
    });
  }

  /** Comparing each of them with each other would keep a processor busy for minutes. */
  @Test
  @Timeout(180)
  @Tag("slow")
  void aRequestMayNameManyNodesWithLoggers() {
    AlterConfigsResource[] resources = new AlterConfigsResource[200_000];
    Arrays.setAll(
        resources,
        i ->
            new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER_LOGGER.id())
                .setResourceName("n" + i));
    run(node ->
        assertThat(alter(node, Optional.empty(), resources)).containsValue(Errors.INVALID_REQUEST));
  }

  @Test
  void invalidLevelChangesAreRefused() {
    Optional<LoggerLevels> levels = Optional.of(new Levels(new TreeMap<>(Map.of("root", "INFO"))));
    ConfigResource.Type loggers = ConfigResource.Type.BROKER_LOGGER;
    run(node -> {
      assertThat(alter(node, levels, resource(loggers, "1", "root", "LOUD")))
          .containsValue(Errors.INVALID_CONFIG);
      assertThat(alter(node, levels, resource(loggers, "1", "none", "INFO")))
          .containsValue(Errors.INVALID_CONFIG);
      assertThat(alter(node, levels, resource(loggers, "2", "root", "INFO")))
          .containsValue(Errors.INVALID_REQUEST);
      assertThat(alter(node, levels, resource(loggers, "x", "root", "INFO")))
          .containsValue(Errors.INVALID_REQUEST);
      assertThat(alter(node, Optional.empty(), resource(loggers, "1", "root", "INFO")))
          .containsValue(Errors.INVALID_REQUEST);
    });
  }
}
