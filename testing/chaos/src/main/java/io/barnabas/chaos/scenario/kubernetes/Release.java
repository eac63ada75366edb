package io.barnabas.chaos.scenario.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * The release "barnabas" in a namespace, as an operator handles it with helm and kubectl. Arguments
 * are given as one line, and have no spaces in them.
 */
record Release(String namespace) {
  private static final String CHART = " barnabas packaging/chart --timeout 10m ";
  private static final String NODES = "--selector app.kubernetes.io/component=node";

  /** A command that runs. It must not print more than a pipe holds before it is awaited. */
  record Running(String line, Process process) {
    /** The output of a command that must succeed. */
    String output() throws IOException, InterruptedException {
      return end(true);
    }

    /** The output of a command that must fail. */
    String refusal() throws IOException, InterruptedException {
      return end(false);
    }

    private String end(boolean succeeds) throws IOException, InterruptedException {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      if ((process.waitFor() == 0) != succeeds) {
        throw new IOException("%s ended with %s: %s".formatted(line, process.exitValue(), output));
      }
      return output;
    }
  }

  Running start(String line) throws IOException {
    List<String> words = new ArrayList<>(List.of(line.strip().split(" +", -1)));
    words.add(1, "--namespace=" + namespace);
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    process.getOutputStream().close();
    return new Running(line, process);
  }

  String run(String line) throws IOException, InterruptedException {
    return start(line).output();
  }

  void install(String options) throws IOException, InterruptedException {
    run("helm install" + CHART + "--wait " + options);
  }

  Running upgrade(String options) throws IOException {
    return start("helm upgrade" + CHART + "--reuse-values " + options);
  }

  void test() throws IOException, InterruptedException {
    run("helm test barnabas --logs --timeout 10m");
    run("kubectl delete pod barnabas-test");
  }

  /** Starts a program in the first pod. */
  Running exec(String line) throws IOException {
    return start("kubectl exec barnabas-0 -- " + line);
  }

  /** Repeats a program in the first pod until it succeeds. */
  void awaitSuccess(String line) throws IOException, InterruptedException {
    await(line, () -> !exec(line).output().isEmpty());
  }

  /** A field of each node's pod, such as {@code .metadata.uid}. */
  List<String> ofPods(String field) throws IOException, InterruptedException {
    String all = run("kubectl get pods %s --output jsonpath={.items[*]%s}".formatted(NODES, field));
    return all.isEmpty() ? List.of() : List.of(all.split(" ", -1));
  }

  /** Returns when all pods have the current template and are ready. */
  void awaitRollout() throws IOException, InterruptedException {
    run("kubectl rollout status statefulset/barnabas --timeout 10m");
  }

  /** Waits for a condition that is costly to check. */
  static void await(String what, Callable<Boolean> condition)
      throws IOException, InterruptedException {
    Until.holds(
        what,
        600_000,
        () -> {
          Thread.sleep(2_000);
          return condition.call();
        });
  }
}
