package io.barnabas.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.declared.Inputs;
import io.barnabas.cli.schemas.SchemaFile;
import io.barnabas.cli.security.PasswordFile;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads a declaration from a real file. The paths in it are relative to its directory. */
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
   * Reads and parses a file, or standard input for {@code -}.
   *
   * @throws AdminException if it cannot be read, or has a mistake
   */
  public static Declaration read(Path file) {
    return read(file, _ -> {});
  }

  /** Also passes on the content of the file, and then that of each schema file which it names. */
  static Declaration read(Path file, Consumer<byte[]> contents) {
    boolean isInput = file.toString().equals("-");
    try (InputStream in = isInput ? System.in : new FileInputStream(file.toString())) {
      byte[] yaml = in.readNBytes(Declaration.MAX_BYTES + 1);
      contents.accept(yaml);
      return Declaration.parse(
          isInput ? "(input)" : file.toString(), yaml, new DeclarationFile(file, contents));
    } catch (IOException e) {
      throw unreadable(e);
    }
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
