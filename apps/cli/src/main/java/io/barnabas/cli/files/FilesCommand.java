package io.barnabas.cli.files;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.text.Output;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.FileKind;
import io.barnabas.world.Disk;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of all commands that read a log's files. */
abstract class FilesCommand implements Callable<Integer> {
  private static final int DAMAGED = 1;
  private static final Pattern PARTITION = Pattern.compile(".+-\\d{1,10}");

  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description =
          "Log files, partition directories, or data directories. A data directory"
              + " includes all its partitions.")
  private List<Path> paths = List.of();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private final Disk disk = RealWorld.create().disk();

  /** Runs the command on the given files and directories. Returns false if it found corruption. */
  abstract boolean run(List<Path> named, Output out) throws IOException;

  @Override
  public final Integer call() {
    Output out = new Output(System.out, json);
    try {
      return run(paths, out) ? 0 : DAMAGED;
    } catch (NoSuchFileException e) {
      throw new AdminException("There is no file %s.".formatted(e.getMessage()), e);
    } catch (AccessDeniedException e) {
      throw new AdminException("You may not read %s.".formatted(e.getMessage()), e);
    } catch (IOException e) {
      throw new AdminException("The files cannot be read: %s.".formatted(e.getMessage()), e);
    } finally {
      out.flush();
    }
  }

  final Disk disk() {
    return disk;
  }

  private FileKind kind(Path file) throws IOException {
    if (!disk.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    return FileKind.of(file)
        .orElseThrow(() ->
            new AdminException(
                "%s is not a file of a log, by its name: those are such as".formatted(file)
                    + " 00000000000000000000.log, .index, .timeindex, .txnindex, .snapshot,"
                    + " leader-epoch-checkpoint, partition.metadata."));
  }

  /**
   * Returns the given paths with each data directory expanded to its partition folders. Throws if a
   * path is neither a log file nor a directory with log files.
   */
  final List<Path> expandDataDirectories(List<Path> named) throws IOException {
    List<Path> all = new ArrayList<>();
    for (Path path : named) {
      if (!disk.isDirectory(path)) {
        kind(path);
        all.add(path);
        continue;
      }
      int before = all.size();
      if (holdsLogFiles(path)) {
        all.add(path);
      }
      for (Path name : disk.list(path)) {
        Path folder = path.resolve(name);
        if (PARTITION.matcher(name.toString()).matches()
            && disk.isDirectory(folder)
            && holdsLogFiles(folder)) {
          all.add(folder);
        }
      }
      if (all.size() == before) {
        throw new AdminException("There are no files of a log in %s.".formatted(path));
      }
    }
    return all;
  }

  private boolean holdsLogFiles(Path folder) throws IOException {
    return disk.list(folder).stream().anyMatch(name -> FileKind.of(name).isPresent());
  }

  /** The files of these kinds, among the named files and in the named directories. */
  final List<Path> files(List<Path> named, Predicate<FileKind> wanted) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path path : expandDataDirectories(named)) {
      if (disk.isDirectory(path)) {
        for (Path name : disk.list(path)) {
          Optional<FileKind> kind = FileKind.of(name);
          if (kind.isPresent() && wanted.test(kind.get())) {
            files.add(path.resolve(name));
          }
        }
      } else if (wanted.test(kind(path))) {
        files.add(path);
      } else {
        throw new AdminException(
            "%s has no batches: name .log files or directories.".formatted(path));
      }
    }
    return files;
  }

  private record DamageLine(
      Path file,
      String type,
      long position,
      OptionalLong bytes,
      OptionalLong firstOffset,
      OptionalLong lastOffset,
      String what) {}

  static void show(Corruption it, String line, Output out) {
    out.show(
        new DamageLine(
            it.file(),
            "damage",
            it.position(),
            emptyIfNegative(it.bytes()),
            emptyIfNegative(it.firstOffset()),
            emptyIfNegative(it.lastOffset()),
            it.what()),
        line);
  }

  /** Returns the number, or empty if it is negative, which means unknown. */
  static OptionalLong emptyIfNegative(long number) {
    return number < 0 ? OptionalLong.empty() : OptionalLong.of(number);
  }
}
