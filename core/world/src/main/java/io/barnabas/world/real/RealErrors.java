package io.barnabas.world.real;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.barnabas.world.DiskFile.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;

/**
 * Recognises operating system errors by their messages, because Java does not expose errno. The
 * messages are English if the {@code barnabas} command has started the process. For other
 * languages, this class provokes the same error on a special file, if the system has one, and
 * compares the messages.
 */
final class RealErrors {
  /** The messages of EMFILE and ENFILE. */
  private static final Set<String> TOO_MANY_OPEN =
      Set.of("Too many open files", "Too many open files in system");

  /** Opening this file fails only if too many files are open. */
  private static final Path NULL = Path.of("/dev/null");

  /** Writing to this file always fails as on a full disk. */
  private static final Path FULL = Path.of("/dev/full");

  private RealErrors() {}

  static boolean isTooManyOpen(String message) {
    return TOO_MANY_OPEN.contains(message) || provokeErrorMessage(NULL, READ).endsWith(message);
  }

  static boolean isDiskFull(String message) {
    return DiskFullException.MESSAGES.contains(message)
        || provokeErrorMessage(FULL, WRITE).endsWith(message);
  }

  /**
   * Converts the error of a write to a {@link DiskFullException} if its message says that the disk
   * is full, and otherwise returns it unchanged.
   */
  static IOException translateWriteError(IOException error) {
    String message = error.getMessage();
    return message != null && isDiskFull(message) ? new DiskFullException(message) : error;
  }

  /**
   * The system's error message for reading a byte from the file, or writing one to it; empty if
   * that succeeds.
   */
  private static String provokeErrorMessage(Path path, OpenOption use) {
    try (FileChannel file = FileChannel.open(path, use)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      int _ = use == READ ? file.read(one) : file.write(one);
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
