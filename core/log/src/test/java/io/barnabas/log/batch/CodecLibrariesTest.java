package io.barnabas.log.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.Disk;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodecLibrariesTest {
  private static final Path TAKES_NOTHING = Path.of("/proc");

  private final Disk disk = RealWorld.create().disk();

  @TempDir Path directory = Path.of("target");

  @Test
  void theTemporaryDirectoryIsTakenIfItCanBe() throws IOException {
    Path data = Files.createDirectory(directory.resolve("data"));
    assertThat(CodecLibraries.findUsableDirectory(disk, directory, List.of(data)))
        .contains(directory);
    assertThat(data).isEmptyDirectory();
    assertThat(directory).isDirectoryNotContaining(path -> !path.equals(data));
  }

  @Test
  void elseADataDirectoryIsWithoutWhatAKilledProcessLeft() throws IOException {
    Path data = Files.createDirectory(directory.resolve("data"));
    Path folder =
        CodecLibraries.findUsableDirectory(disk, TAKES_NOTHING, List.of(data)).orElseThrow();
    assertThat(folder).hasParent(data);
    Files.createFile(folder.resolve("libsnappyjava.so"));
    assertThat(CodecLibraries.findUsableDirectory(disk, TAKES_NOTHING, List.of(data)))
        .contains(folder);
    assertThat(folder).isEmptyDirectory();

    Files.createFile(folder.resolve("libsnappyjava.so"));
    assertThat(CodecLibraries.findUsableDirectory(disk, directory, List.of(data)))
        .contains(directory);
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void thereMayBeNone() {
    assertThat(CodecLibraries.findUsableDirectory(disk, TAKES_NOTHING, List.of(TAKES_NOTHING)))
        .isEmpty();
  }

  /** A producer drops invalid records, and repeats those that got another error. */
  @Test
  void recordsWhoseLibraryDoesNotLoadAreNotCalledInvalid() {
    for (Throwable failure :
        List.of(
            new UnsatisfiedLinkError("no snappyjava"),
            new KafkaException(new ExceptionInInitializerError("Cannot unpack")),
            new KafkaException(new NoClassDefFoundError("Could not initialize")))) {
      assertThatThrownBy(
              () -> CodecLibraries.throwIfLibraryFailedToLoad(CompressionType.SNAPPY, failure))
          .isInstanceOf(KafkaStorageException.class)
          .hasMessageContaining("snappy");
    }
    assertThatCode(() ->
            CodecLibraries.throwIfLibraryFailedToLoad(
                CompressionType.SNAPPY, new IOException("corrupt")))
        .doesNotThrowAnyException();
  }
}
