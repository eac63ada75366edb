package io.barnabas.bench.limits;

import io.barnabas.bench.client.PacedProducer;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The garbage collector's pauses in a node with 2 GiB of live objects, with each collector that the
 * launcher chooses: under load, and when the whole heap is collected.
 */
public final class PausesMeasure implements FreshMeasure {
  private static final int LIVE_MIB = 2_048;

  /** The young generation is small, so that it is collected several times during the load. */
  private static final String HEAP = "-Xms4g -Xmx4g -Xmn48m";

  private static final int PARTITIONS = 6;
  private static final Pattern PAUSE = Pattern.compile("Pause .*->(\\d+)M\\S* ([0-9.]+)ms");

  @Override
  public String name() {
    return "pauses";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender == Contender.BARNABAS;
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    take(turn, "Serial");
    take(turn, "G1");
  }

  private static void take(ContenderTurn turn, String collector) throws Exception {
    Path folder = Files.createDirectories(turn.directory().resolve(collector)).toAbsolutePath();
    Path log = folder.resolve("gc.log");
    String all =
        "BARNABAS_JVM_OPTIONS=-XX:+Use%sGC %s -Xlog:gc:file=%s -javaagent:%s=%s"
            .formatted(collector, HEAP, log, agent(folder), LIVE_MIB);
    String figure = "2 GiB live, " + collector;
    try (BrokerProcess node =
        BrokerProcess.barnabas(List.of("env", all, turn.launcher().toString()), folder, Map.of())) {
      node.clients().createTopic(new NewTopic("paced", PARTITIONS, (short) 1));
      produce(turn, node);
      int begun = pauses(log).size();
      produce(turn, node);
      int loaded = pauses(log).size();
      node.jcmd("GC.run");
      List<MatchResult> pauses = pauses(log);
      turn.add(figure + ": pauses under load", loaded - begun);
      turn.add(figure + ": longest pause under load, ms", longestMs(pauses.subList(begun, loaded)));
      turn.add(
          figure + ": longest pause for the whole heap, ms",
          longestMs(pauses.subList(loaded, pauses.size())));
      turn.add(figure + ": heap afterwards, MiB", Double.parseDouble(pauses.getLast().group(1)));
    }
  }

  private static void produce(ContenderTurn turn, BrokerProcess node) throws Exception {
    int records = turn.sizes().fixedRateSeconds() * PacedProducer.PER_SECOND;
    var _ =
        PacedProducer.run(
            Map.of("bootstrap.servers", node.bootstrapServers()), "paced", PARTITIONS, records);
  }

  private static List<MatchResult> pauses(Path log) throws IOException {
    return PAUSE.matcher(Files.readString(log)).results().toList();
  }

  private static double longestMs(List<MatchResult> pauses) {
    return pauses.stream().mapToDouble(each -> Double.parseDouble(each.group(2))).max().orElse(0);
  }

  private static Path agent(Path folder) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Ballast.class.getName());
    String entry = Ballast.class.getName().replace('.', '/') + ".class";
    Path jar = folder.resolve("ballast.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream in = Objects.requireNonNull(Ballast.class.getResourceAsStream("/" + entry))) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    return jar;
  }
}
