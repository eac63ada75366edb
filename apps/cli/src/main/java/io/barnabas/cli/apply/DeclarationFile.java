package io.barnabas.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.declared.FileSet;
import io.barnabas.admin.declared.Inputs;
import io.barnabas.cli.schemas.SchemaFile;
import io.barnabas.cli.security.PasswordFile;
import io.barnabas.world.Disk;
import io.barnabas.world.real.RealWorld;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads a declaration from real files. The paths in a file are relative to its directory. */
public final class DeclarationFile implements Inputs {
  private static final int MAX_PASSWORD_FILE_BYTES = 64 << 10;

  private interface Reading {
    String from(InputStream in) throws IOException;
  }

  private final Path file;
  private final Consumer<byte[]> contents;

  private DeclarationFile(Path file, Consumer<byte[]> contents) {
    this.file = file;
    this.contents = contents;
  }

  /**
   * Reads and parses a file, the YAML files in a directory, or standard input for {@code -}.
   *
   * @throws AdminException if it cannot be read, or has a mistake
   */
  public static Declaration read(Path file) {
    return read(file, _ -> {});
  }

  static Declaration read(Path path, Consumer<byte[]> contents) {
    return read(path, List.of(), contents);
  }

  /**
   * Also passes on the content of each file, and then that of each schema file which it names.
   *
   * @param prefixes what the files own together; empty to leave that to them
   */
  static Declaration read(Path path, List<String> prefixes, Consumer<byte[]> contents) {
    boolean isInput = path.toString().equals("-");
    FileSet set = new FileSet(prefixes);
    try {
      Disk disk = RealWorld.create().disk();
      List<Path> files = !isInput && disk.isDirectory(path) ? filesIn(disk, path) : List.of(path);
      if (files.isEmpty()) {
        throw new AdminException("The directory %s has no .yaml or .yml file.".formatted(path));
      }
      for (Path file : files) {
        try (InputStream in = isInput ? System.in : new FileInputStream(file.toString())) {
          byte[] yaml = in.readNBytes(Declaration.MAX_BYTES + 1);
          contents.accept(yaml);
          set.add(isInput ? "(input)" : file.toString(), yaml, new DeclarationFile(file, contents));
        }
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
    return set.combine();
  }

  /**
   * Lists the YAML files at any depth. Hidden names are skipped, because a repository has its
   * workflows under one, and a mounted ConfigMap has a second copy of each file.
   */
  private static List<Path> filesIn(Disk disk, Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path name : disk.list(directory)) {
      Path entry = directory.resolve(name);
      if (name.toString().startsWith(".")) {
        continue;
      }
      if (disk.isDirectory(entry)) {
        files.addAll(filesIn(disk, entry));
      } else if (name.toString().matches("(?is).*\\.ya?ml")) {
        files.add(entry);
      }
    }
    return files;
  }

  @Override
  public String schemaInFile(String path) {
    String text = readSibling(path, SchemaFile::text);
    contents.accept(text.getBytes(UTF_8));
    return text;
  }

  @Override
  public String passwordInFile(String path) {
    return readSibling(
        path,
        in -> {
          byte[] bytes = in.readNBytes(MAX_PASSWORD_FILE_BYTES + 1);
          if (bytes.length > MAX_PASSWORD_FILE_BYTES) {
            throw new AdminException("The file %s is too large to be a password.".formatted(path));
          }
          return PasswordFile.firstLine(new ByteArrayInputStream(bytes));
        });
  }

  @Override
  public String variable(String name) {
    String value = System.getenv(name);
    if (value == null) {
      throw new AdminException("The environment variable %s is not set.".formatted(name));
    }
    return value;
  }

  private String readSibling(String path, Reading reading) {
    try (InputStream in = new FileInputStream(file.resolveSibling(path).toString())) {
      return reading.from(in);
    } catch (IOException | InvalidPathException e) {
      throw unreadable(e);
    }
  }

  private static AdminException unreadable(Exception failure) {
    return new AdminException("The file cannot be read: " + failure.getMessage() + ".", failure);
  }
}
