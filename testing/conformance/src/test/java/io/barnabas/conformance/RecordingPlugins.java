package io.barnabas.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Plug-ins of the kind that operators write themselves. They run in the broker, from a jar. */
public final class RecordingPlugins {
  private RecordingPlugins() {}

  /** Writes each question into a file, and refuses what contains the text "666". */
  public static final class Policy implements CreateTopicPolicy, AlterConfigPolicy {
    private Path file = Path.of("");

    @Override
    public void configure(Map<String, ?> configs) {
      file = Path.of((String) Objects.requireNonNull(configs.get("example.policy.file")));
    }

    @Override
    public void validate(CreateTopicPolicy.RequestMetadata topic) {
      decide(
          "create %s %s %s %s %s"
              .formatted(
                  topic.topic(),
                  topic.numPartitions(),
                  topic.replicationFactor(),
                  topic.replicasAssignments(),
                  new TreeMap<>(topic.configs())));
    }

    @Override
    public void validate(AlterConfigPolicy.RequestMetadata change) {
      decide(
          "alter %s %s %s"
              .formatted(
                  change.resource().type(),
                  change.resource().name(),
                  new TreeMap<>(change.configs())));
    }

    private void decide(String question) {
      try {
        Files.writeString(file, question + "\n", StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (question.contains("666")) {
        throw new PolicyViolationException("Not 666.");
      }
    }

    @Override
    public void close() {}
  }

  /** Supplies each key as its own value. */
  public static final class Echo implements ConfigProvider {
    @Override
    public void configure(Map<String, ?> parameters) {}

    @Override
    public ConfigData get(String path) {
      return new ConfigData(Map.of());
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
      return new ConfigData(keys.stream().collect(Collectors.toMap(key -> key, key -> key)));
    }

    @Override
    public void close() {}
  }

  /** Accepts every token that begins with "ok-", for the user that follows. */
  public static final class Validator implements JwtValidator {
    @Override
    public OAuthBearerToken validate(String token) {
      if (!token.startsWith("ok-")) {
        throw new JwtValidatorException("Not ok.");
      }
      long nowMs = System.currentTimeMillis();
      return new BasicOAuthBearerToken(
          token, Set.of(), nowMs + 3_600_000, token.substring(3), nowMs);
    }
  }
}
