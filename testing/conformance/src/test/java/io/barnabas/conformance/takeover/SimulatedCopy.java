package io.barnabas.conformance.takeover;

import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.takeover.Takeover;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A copy of a stopped node's directories on a simulated disk, under the same paths. */
final class SimulatedCopy {
  static final long DISK_BYTES = 1L << 30;
  static final Takeover.Sources OWN_METADATA = new Takeover.Sources(List.of(), List.of());

  final SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
  private final Map<String, String> settings;

  interface Step<T> {
    T on(World world, NodeFile node) throws Exception;
  }

  SimulatedCopy(Map<String, String> settings) throws Exception {
    this.settings = new HashMap<>(settings);
    for (Path directory : node().directories()) {
      add(directory);
    }
  }

  static Map<String, String> settingsIn(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  /** Copies one more tree of the real disk. */
  void add(Path tree) throws IOException {
    try (Stream<Path> all = Files.walk(tree)) {
      for (Path path : all.toList()) {
        if (Files.isDirectory(path)) {
          disk.createDirectories(path);
        } else {
          append(path, ByteBuffer.wrap(Files.readAllBytes(path)));
        }
      }
    }
  }

  void append(Path path, ByteBuffer bytes) throws IOException {
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(bytes);
      file.fsync();
    }
    disk.fsyncDirectory(path.resolveSibling(""));
  }

  void set(String name, String value) {
    settings.put(name, value);
  }

  NodeFile node() throws SettingsException {
    return NodeFile.of(NodeCatalog.SETTINGS, settings);
  }

  <T> T call(Step<T> step) throws SettingsException {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    NodeFile node = node();
    return world.call(() -> step.on(world, node));
  }

  /** Returns whether the crash came before the step's end. */
  boolean crashes(long operation, CrashMode mode, Step<?> step) throws SettingsException {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    NodeFile node = node();
    disk.crashAtOperation(disk.operations() + operation, mode);
    boolean hasCrashed = world.run(() -> step.on(world, node)) != RunEnd.FINISHED;
    disk.crashAtOperation(-1, mode);
    return hasCrashed;
  }

  /**
   * The contents of the files, and an empty content for each folder. A crash leaves an empty lock
   * file, so that and its note are left out.
   */
  Map<Path, ByteBuffer> files() throws Exception {
    Map<Path, ByteBuffer> files = new TreeMap<>();
    for (Path directory : node().directories()) {
      collect(directory, files);
    }
    return files;
  }

  private void collect(Path path, Map<Path, ByteBuffer> files) throws IOException {
    if (disk.isDirectory(path)) {
      files.put(path, ByteBuffer.allocate(0));
      for (Path name : disk.list(path)) {
        collect(path.resolve(name), files);
      }
    } else if (!path.endsWith(".lock") && !path.endsWith("barnabas.foreign")) {
      files.put(path, ByteBuffer.wrap(disk.content(path)));
    }
  }
}
