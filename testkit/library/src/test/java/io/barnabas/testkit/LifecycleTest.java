package io.barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

@Tag("slow")
class LifecycleTest {
  @Test
  void aPausedNodeAndItsFilesDoNotOutliveAKilledJvm(@TempDir Path temporary) throws Exception {
    Process jvm =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Djava.io.tmpdir=" + temporary,
                "-Dbarnabas.testkit.aot=off",
                "-Dbarnabas.testkit.cache=target/cache",
                "-cp",
                System.getProperty("java.class.path"),
                Victim.class.getName())
            .redirectErrorStream(true)
            .start();
    List<ProcessHandle> children;
    try {
      assertThat(jvm.inputReader(StandardCharsets.UTF_8).lines().anyMatch("paused"::equals))
          .isTrue();
      assertThat(temporary).isNotEmptyDirectory();
      children = jvm.descendants().toList();
    } finally {
      jvm.destroyForcibly();
    }
    assertThat(children).hasSize(2);
    for (ProcessHandle child : children) {
      // A container may have no init process that collects zombies. A zombie has no command.
      while (child.info().command().isPresent()) {
        Thread.onSpinWait();
      }
    }
    assertThat(temporary).isEmptyDirectory();
  }

  static final class Victim {
    private Victim() {}

    public static void main(String[] arguments) throws InterruptedException {
      TestCluster.start(1).node(1).pause();
      System.out.println("paused");
      new CountDownLatch(1).await();
    }
  }

  @Test
  void aFailedStartNamesTheCauseAndLeavesNoProcess() {
    assertThatThrownBy(() -> TestCluster.builder().setting("num.partitions", "many").start())
        .hasMessageContaining("num.partitions");
    assertThat(ProcessHandle.current().descendants()).isEmpty();
  }

  @Test
  void withoutANewEnoughJavaOneSentenceSaysWhatToAdd(@TempDir Path home) throws IOException {
    Files.createSymbolicLink(home.resolve("bin"), Path.of(System.getProperty("java.home"), "bin"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"21.0.1\"");
    assertThatThrownBy(() -> JavaHomes.firstOf(List.of(home)))
        .hasMessageContaining("io.barnabas:barnabas-testkit-runtime");
  }

  @Test
  void theNodesClassesAreNotOnTheClassPath() {
    for (String name : List.of("io.barnabas.server.Node", "io.barnabas.testkit.node.NodeMain")) {
      assertThatThrownBy(() -> Class.forName(name)).isInstanceOf(ClassNotFoundException.class);
    }
  }

  @Test
  void classesShareAClusterAndAFailureGetsItsDiagnostics() {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(
                DiscoverySelectors.selectClass(First.class),
                DiscoverySelectors.selectClass(Second.class));
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);

    assertThat(listener.getSummary().getFailures()).hasSize(1);
    Throwable failure = listener.getSummary().getFailures().get(0).getException();
    assertThat(failure).hasMessageContaining("exists");
    assertThat(failure.getSuppressed()[0])
        .hasMessageContainingAll("node 1: pause()", "node 1: heal()")
        .hasMessageNotContaining("log.flush.interval.messages is")
        .hasMessageContainingAll("barnabas explain cluster:", "problem", "Node 1 (", " INFO ");
    assertThat(System.getProperty("spring.kafka.bootstrap-servers")).isNull();
    assertThat(ProcessHandle.current().descendants()).isEmpty();
  }

  /** The later of the two classes fails, because the topic exists. */
  @BarnabasTest(shared = true, topics = "common")
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class First {
    @Test
    void test(TestCluster cluster) {
      assertThat(System.getProperty("spring.kafka.bootstrap-servers"))
          .isEqualTo(cluster.bootstrapServers());
      cluster.createTopic("once", 1);
      cluster.node(1).pause();
    }
  }

  static class Second extends First {}
}
