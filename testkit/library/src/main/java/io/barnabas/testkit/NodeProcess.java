package io.barnabas.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One process of a test node, from its start to its exit, and the pipes that carry its commands and
 * replies. {@code NodeMain} describes the protocol. Thread-safe.
 */
final class NodeProcess {
  private static final int FIRST_PAUSE_MS = 5;
  private static final int LONGEST_PAUSE_MS = 100;

  record Reply(String outcome, String text) {}

  private final Layout.Member member;
  private final Process process;
  private final PrintStream commands;
  private final AtomicLong ids = new AtomicLong();
  private final Map<String, CompletableFuture<Reply>> pending = new ConcurrentHashMap<>();
  private volatile Optional<Reply> end = Optional.empty();

  private NodeProcess(Layout.Member member, Process process) {
    this.member = member;
    this.process = process;
    commands = new PrintStream(process.getOutputStream(), true, UTF_8);
  }

  static NodeProcess start(Workspace workspace, Layout.Member member, List<String> command) {
    try {
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectError(Redirect.appendTo(member.log().toFile()));
      NodeProcess node = new NodeProcess(member, workspace.start(builder));
      Thread reader = new Thread(node::readReplies, "barnabas-testkit-node-" + member.id());
      reader.setDaemon(true);
      reader.start();
      return node;
    } catch (IOException e) {
      throw TestClusterException.of(e);
    }
  }

  Process process() {
    return process;
  }

  /** Repeats a command until the node has carried it out, and returns the result. */
  String call(Duration timeout, Object... words) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    String obstacle = "Node " + member.id() + " does not respond.";
    try {
      for (int pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
        Reply reply = send(words).get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        switch (reply.outcome()) {
          case "ok" -> {
            return reply.text();
          }
          case "later" -> obstacle = reply.text();
          case "ended" -> throw new TestClusterException(reply.text() + "\n" + member.logTail());
          default -> throw new TestClusterException(reply.text());
        }
        Thread.sleep(pauseMs);
        if (System.nanoTime() - deadlineNanos >= 0) {
          throw new TimeoutException();
        }
      }
    } catch (TimeoutException e) {
      throw new TestClusterException(
          "Timed out after %s ms: %s".formatted(timeout.toMillis(), obstacle), e);
    } catch (InterruptedException | ExecutionException e) {
      throw TestClusterException.of(e);
    }
  }

  /** Requests a controlled shutdown of the node, and waits until its process has exited. */
  void stop(Duration timeout) {
    Future<Reply> unused = send("stop");
    try {
      if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new TestClusterException(
            "Node %s does not stop.%n%s".formatted(member.id(), member.logTail()));
      }
    } catch (InterruptedException e) {
      throw TestClusterException.of(e);
    }
  }

  Future<Reply> send(Object... words) {
    String id = Long.toString(ids.incrementAndGet());
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    pending.put(id, reply);
    end.ifPresent(reply::complete);
    StringJoiner line = new StringJoiner(" ").add(id);
    for (Object word : words) {
      line.add(URLEncoder.encode(word.toString(), UTF_8));
    }
    // A write fails only if the node has ended, which the reader reports.
    commands.println(line);
    return reply;
  }

  private void readReplies() {
    String remark = "";
    try (BufferedReader replies = process.inputReader(UTF_8)) {
      for (String line = replies.readLine(); line != null; line = replies.readLine()) {
        String[] words = line.split(" ", -1);
        CompletableFuture<Reply> reply = words.length == 3 ? pending.remove(words[0]) : null;
        if (reply == null) {
          // The JVM reports its own crash here.
          System.err.println("Node " + member.id() + ": " + line);
        } else {
          reply.complete(new Reply(words[1], URLDecoder.decode(words[2], UTF_8)));
        }
      }
    } catch (IOException e) {
      remark = " (" + e.getMessage() + ")";
    }
    Reply last = new Reply("ended", "Node %s has ended%s.".formatted(member.id(), remark));
    end = Optional.of(last);
    pending.values().forEach(reply -> reply.complete(last));
  }
}
