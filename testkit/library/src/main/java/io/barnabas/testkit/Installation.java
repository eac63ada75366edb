package io.barnabas.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The node's program in the cache directory, and the Java runtime that runs it. */
record Installation(Path javaHome, Path program, String classPath) {
  /**
   * The JVM options of test nodes, tuned for fast startup: no optimizing compiler, late
   * compilation, and no full collections during class loading. JVM messages go to standard error,
   * because standard output carries the replies to commands.
   */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:TieredStopAtLevel=1",
          "-XX:CompileThresholdScaling=4",
          "-XX:MetaspaceSize=128m",
          "-XX:+UseSerialGC",
          "-Xmx1g",
          "-XX:-UsePerfData",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:+DisplayVMOutputToStderr",
          "-Xlog:disable",
          "-Xlog:all=error:stderr",
          "-Djdk.pollerMode=1",
          "-Dstderr.encoding=UTF-8",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  static Installation find() throws IOException {
    if (File.separatorChar != '/') {
      throw new TestClusterException("Barnabas does not run on Windows: run the tests in WSL.");
    }
    Path javaHome = JavaHomes.find();
    Path program =
        Archives.unpacked("node")
            .orElseThrow(() ->
                new TestClusterException(
                    "Add the test dependency io.barnabas:barnabas-testkit-node."));
    String classPath =
        Files.readAllLines(program.resolve("classpath")).stream()
            .map(jar -> program.resolve(jar).toString())
            .collect(Collectors.joining(":"));
    return new Installation(javaHome, program, classPath);
  }

  /**
   * Builds the command line of a JVM with the node's class path. Its temporary files are in the
   * workspace, and are deleted with it.
   */
  List<String> java(Workspace workspace, List<String> options, String... arguments) {
    List<String> command = new ArrayList<>(List.of(tool("java")));
    command.addAll(JVM_OPTIONS);
    command.addAll(options);
    command.addAll(List.of("-Djava.io.tmpdir=" + workspace.directory(), "-cp", classPath));
    command.addAll(List.of(arguments));
    return command;
  }

  String tool(String name) {
    return javaHome.resolve("bin").resolve(name).toString();
  }

  /**
   * Returns a hash of the JVM, class path and options, which changes whenever an AOT cache would no
   * longer be valid.
   */
  String jvmId() throws IOException {
    String release = Files.readString(javaHome.resolve("release"), StandardCharsets.ISO_8859_1);
    return Integer.toHexString(Objects.hash(javaHome.toString(), release, classPath, JVM_OPTIONS));
  }
}
