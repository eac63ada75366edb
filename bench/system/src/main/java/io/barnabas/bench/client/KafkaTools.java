package io.barnabas.bench.client;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Kafka's own performance programs, with the heap that Kafka's scripts give them.
 *
 * @param connection the settings with which they connect
 * @param classPaths where they are
 * @param scratch a directory for their output
 */
public record KafkaTools(Map<String, String> connection, ClassPaths classPaths, Path scratch) {
  private static final List<String> JVM =
      List.of("-Xms512m", "-Xmx512m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error");
  private static final int LIMIT_SECONDS = 300;
  private static final Pattern RECORDS_PER_SECOND =
      Pattern.compile("records sent, ([0-9.]+) records/sec");

  /** Runs ProducerPerformance without a throttle, and returns the records per second. */
  public double producerPerformance(
      String topic, long records, int recordBytes, String acks, String compression)
      throws IOException, InterruptedException {
    String output =
        run(
            "org.apache.kafka.tools.ProducerPerformance",
            List.of(
                "--topic",
                topic,
                "--num-records",
                Long.toString(records),
                "--record-size",
                Integer.toString(recordBytes),
                "--throughput",
                "-1",
                "--command-property",
                "acks=" + acks,
                "compression.type=" + compression));
    return last(RECORDS_PER_SECOND, output);
  }

  private String run(String mainClass, List<String> arguments)
      throws IOException, InterruptedException {
    Properties settings = new Properties();
    settings.putAll(connection);
    Path file = scratch.resolve("kafka-tool.properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      settings.store(out, null);
    }
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of("--bootstrap-server", settings.getProperty("bootstrap.servers")));
    all.addAll(List.of("--command-config", file.toString()));
    JavaProcess.Result result =
        JavaProcess.run(
            JavaProcess.command(JVM, classPaths.kafka(), mainClass, all),
            LIMIT_SECONDS,
            scratch.resolve("kafka-tool.log").toFile());
    if (result.exitCode() != 0) {
      throw new IOException(mainClass + " failed: " + result.output());
    }
    return result.output();
  }

  private static double last(Pattern pattern, String output) throws IOException {
    Matcher matcher = pattern.matcher(output);
    double value = Double.NaN;
    while (matcher.find()) {
      value = Double.parseDouble(matcher.group(1));
    }
    if (Double.isNaN(value)) {
      throw new IOException("no figure in: " + output);
    }
    return value;
  }
}
