package io.barnabas.testkit.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.api.StartupException;
import io.barnabas.cli.Logging;
import io.barnabas.world.real.RealWorld;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.LoggerFactory;

/**
 * Runs a node and takes commands from standard input, until that ends.
 *
 * <p>A command is a line of URL-encoded words: an id, a name and arguments. Its reply on standard
 * output has the id, an outcome and a text. The outcome is {@code ok}, {@code refused}, or {@code
 * later} if the command should be repeated.
 */
public final class NodeMain {
  private static final int FAILED = 1;

  private final CompletableFuture<HostedNode> node = new CompletableFuture<>();

  private NodeMain() {}

  /** Runs a test node. The only argument is the file with the node's settings. */
  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    // Test nodes skip the fsync of records on purpose.
    System.setProperty("org.slf4j.simpleLogger.log.io.barnabas.server.DeferredFsyncWarning", "off");
    Logging.configure("start");
    RealWorld.addCarrier();
    new NodeMain().run(Path.of(arguments[0]));
  }

  private void run(Path settings) {
    Thread.ofPlatform().name("commands").start(this::readCommands);
    try {
      node.complete(new HostedNode(settings));
      node.join().awaitTermination().ifPresent(System.err::println);
    } catch (StartupException | AdminException e) {
      System.err.println(e.getMessage());
    } catch (RuntimeException | LinkageError e) {
      LoggerFactory.getLogger(NodeMain.class).error("The node has failed", e);
    } finally {
      Runtime.getRuntime().halt(FAILED);
    }
  }

  private void readCommands() {
    try {
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .forEach(line -> Thread.ofPlatform().name("command").start(() -> serve(line)));
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private void serve(String line) {
    List<String> words =
        Stream.of(line.split(" ", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
    String id = words.getFirst();
    try {
      String command = words.get(1);
      // A starting node may wait for the others for good. It has no faults and no leaderships yet.
      if (!node.isDone() && command.equals("stop")) {
        Runtime.getRuntime().halt(0);
      }
      boolean isNeedless = !node.isDone() && command.equals("heal");
      reply(id, "ok", isNeedless ? "" : node.join().run(command, words.subList(2, words.size())));
    } catch (NotYetException | RetriableException e) {
      reply(id, "later", String.valueOf(e.getMessage()));
    } catch (IllegalArgumentException | ApiException e) {
      reply(id, "refused", String.valueOf(e.getMessage()));
    } catch (IOException | RuntimeException e) {
      LoggerFactory.getLogger(NodeMain.class).error("The command {} has failed", words, e);
      reply(id, "refused", e.toString());
    }
  }

  private static void reply(String id, String outcome, String text) {
    System.out.println(String.join(" ", id, outcome, URLEncoder.encode(text, UTF_8)));
    System.out.flush();
  }
}
