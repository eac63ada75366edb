package io.barnabas.world.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.Disk;
import io.barnabas.world.Disk.OpenDirectory;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.WriteThroughFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RealDiskTest {
  private final Disk disk = RealWorld.create().disk();
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"append,onetwo!", "overwrite,o!etwo", "truncate,one", "rewrite,onetwo"})
  void aChangeOfALinkedFileLeavesItsOtherNameAlone(String change, String result)
      throws IOException {
    Path original = Files.writeString(directory.resolve("original"), "onetwo");
    FileTime changed = FileTime.fromMillis(1_000);
    Files.setLastModifiedTime(original, changed);
    Path link = directory.resolve("link");
    assertThat(disk.canHardLink(original)).isTrue();
    assertThat(directory).isDirectoryNotContaining("glob:**.tmp");
    disk.link(original, link);
    try (DiskFile file = disk.openForAppend(link)) {
      assertThat(text(file, 0, 100)).isEqualTo("onetwo");
      file.fsync();
      assertThat(Files.isSameFile(original, link)).isTrue();
      switch (change) {
        case "append" -> file.append(bytes("!"));
        case "overwrite" -> file.overwrite(bytes("!"), 1);
        case "truncate" -> file.truncate(3);
        default -> file.rewrite(0);
      }
      assertThat(text(file, 0, 100)).isEqualTo(result);
    }
    assertThat(link).hasContent(result);
    assertThat(original).hasContent("onetwo");
    assertThat(Files.getLastModifiedTime(original)).isEqualTo(changed);
    assertThat(disk.list(directory)).hasSize(2);
  }

  @Test
  void aPathThatDoesNotExistYetHasTheMountPointOfItsRealParent(@TempDir Path folder)
      throws IOException {
    Disk real = new RealDisk();
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("/proc"));
    assertThat(real.realPath(link.resolve("no/such"))).isEqualTo(Path.of("/proc/no/such"));
    assertThat(real.mountPoint(link.resolve("no/such"))).isEqualTo(Path.of("/proc"));
    assertThat(real.mountPoint(Path.of("/no/such"))).isEqualTo(Path.of("/"));
    Files.delete(link);
  }

  @Test
  void appendsGoToTheEndAlsoAfterReopening() throws IOException {
    Path path = directory.resolve("file");
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(bytes("one"), bytes(""), bytes("two"));
      file.fsync();
      assertThat(file.size()).isEqualTo(6);
    }
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(bytes("three"));
      assertThat(text(file, 0, 100)).isEqualTo("onetwothree");
      assertThat(text(file, 3, 3)).isEqualTo("two");
      assertThat(file.read(ByteBuffer.allocate(1), 11)).isEqualTo(-1);
    }
    assertThat(disk.size(path)).isEqualTo(11);
  }

  @Test
  void writesThatAreOnTheDiskGoToTheirPlacesInAFileOfFixedLength() throws IOException {
    Path path = directory.resolve("fixed");
    int block = WriteThroughFile.BLOCK_BYTES;
    ByteBuffer buffer = WriteThroughFile.newBuffer(2 * block);
    for (int i = 0; i < 2; i++) {
      // The second time the file is there, with what was written.
      try (WriteThroughFile file = disk.openWriteThrough(path, 4 * block)) {
        buffer.clear().put(0, (byte) ('a' + i));
        file.write(buffer.limit(block), (long) i * block);
        file.write(buffer.clear(), 2L * block);
      }
    }
    try (DiskFile file = disk.openForRead(path)) {
      assertThat(file.size()).isEqualTo(4L * block);
      assertThat(text(file, 0, 1)).isEqualTo("a");
      assertThat(text(file, block, 1)).isEqualTo("b");
      assertThat(text(file, 2L * block, 1)).isEqualTo("b");
      assertThat(text(file, 4L * block - 1, 1)).isEqualTo("\0");
    }
  }

  @Test
  void aWriteThroughIsFollowedByAnFsyncExceptOnLinux() throws IOException {
    Path events = directory.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      for (String system : List.of("Linux", "Mac OS X")) {
        RealWriteThroughFile.create(directory.resolve(system), WriteThroughFile.BLOCK_BYTES);
      }
      recording.start();
      for (String system : List.of("Linux", "Mac OS X")) {
        try (WriteThroughFile file =
            RealWriteThroughFile.open(directory.resolve(system), new ShortSlices(), system)) {
          file.write(WriteThroughFile.newBuffer(WriteThroughFile.BLOCK_BYTES), 0);
        }
      }
      recording.dump(events);
    }
    assertThat(RecordingFile.readAllEvents(events))
        .map(event -> event.getString("path"))
        .containsExactly(directory.resolve("Mac OS X").toString());
  }

  @Test
  void overwritingReplacesBytesAndGoesOnPastTheEnd() throws IOException {
    try (DiskFile file = disk.openForAppend(directory.resolve("file"))) {
      file.append(bytes("abcdef"));
      file.overwrite(bytes("XY"), 1);
      file.overwrite(bytes("Z!"), 5);
      file.append(bytes("g"));
      assertThat(text(file, 0, 100)).isEqualTo("aXYdeZ!g");
    }
  }

  @Test
  void truncatingCutsAndNeverGrows() throws IOException {
    try (DiskFile file = disk.openForAppend(directory.resolve("file"))) {
      file.append(bytes("abcdef"));
      file.truncate(10);
      assertThat(file.size()).isEqualTo(6);
      file.truncate(2);
      file.append(bytes("x"));
      assertThat(text(file, 0, 100)).isEqualTo("abx");
      assertThat(disk.size(directory.resolve("file"))).isEqualTo(3);
    }
  }

  @Test
  void askingWhatIsInMemoryBringsNothingBackThatAnotherHasTruncated() throws IOException {
    Path path = write("file", "0123456789".repeat(250_000));
    try (DiskFile file = disk.openForAppend(path);
        DiskFile other = disk.openForAppend(path)) {
      for (int size = 1_000_000; size > 0; size -= 400_000) {
        other.truncate(size);
        assertThat(file.isInMemory(1_000_000, 5_000)).isTrue();
        assertThat(disk.size(path)).isEqualTo(size);
      }
    }
  }

  /** The hole of a sparse file is not in memory until it is read. */
  @Test
  void aQuickReaderLearnsWhereTheBytesInMemoryEnd() throws IOException {
    int mib = 1 << 20;
    Path path = write("file", "x".repeat(20 * mib));
    try (RandomAccessFile sparse = new RandomAccessFile(path.toFile(), "rw")) {
      sparse.setLength(64L * mib);
    }
    try (DiskFile file = disk.openForAppend(path)) {
      for (long at = 0; at < 20; at++) {
        Assumptions.assumeTrue(
            file.isInMemory(at * mib, mib), "the system has dropped the bytes already");
      }
      assertThat(file.isInMemory(20L * mib, 4L * mib)).isFalse();
    }
  }

  @Test
  void whatIsWrittenAnewIsAsItWas() throws IOException {
    String text = "0123456789".repeat(250_000);
    try (DiskFile file = disk.openForAppend(directory.resolve("file"))) {
      file.append(bytes(text));
      file.rewrite(3);
      file.rewrite(text.length());
      file.fsync();
      assertThat(text(file, 0, text.length() + 1)).isEqualTo(text);
      file.append(bytes("x"));
      assertThat(text(file, text.length(), 5)).isEqualTo("x");
    }
  }

  @Test
  void aWriteToAFullDiskIsToldFromOtherErrors() throws IOException {
    Path full = Path.of("/dev/full");
    Assumptions.assumeTrue(Files.exists(full), "only Linux has a file that is always full");
    DiskFile file = disk.openForAppend(full);
    try (file) {
      assertThatThrownBy(() -> file.append(bytes("a"))).isInstanceOf(DiskFullException.class);
      assertThatThrownBy(() -> file.overwrite(bytes("a"), 0)).isInstanceOf(DiskFullException.class);
    }
    assertThatThrownBy(() -> file.append(bytes("a"))).isInstanceOf(ClosedChannelException.class);
  }

  @Test
  void aPathThatCannotBeExaminedIsNotTakenForMissing() throws IOException {
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
    assertThatThrownBy(() -> disk.exists(loop)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> disk.isDirectory(loop)).isInstanceOf(IOException.class);

    Path file = Files.createFile(directory.resolve("file"));
    assertThat(disk.exists(file) && !disk.isDirectory(file)).isTrue();
    assertThat(disk.exists(directory.resolve("missing/below"))).isFalse();
    assertThat(disk.exists(file.resolve("far/below"))).isFalse();
  }

  /** In any language of the machine that runs this test. */
  @Test
  void aFullDiskIsKnownByTheWordsOfTheSystem() throws IOException {
    Path full = Path.of("/dev/full");
    Assumptions.assumeTrue(Files.exists(full), "only Linux has a file that is always full");
    try (FileChannel file = FileChannel.open(full, StandardOpenOption.WRITE)) {
      assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1)))
          .message()
          .matches(RealErrors::isDiskFull)
          // No list has it without its first letter, as none has the words of other languages.
          .matches(words -> RealErrors.isDiskFull(words.substring(1)));
    }
    String unknown = "Kein Zugriff";
    assertThat(RealErrors.isDiskFull(unknown) || RealErrors.isTooManyOpen(unknown)).isFalse();
  }

  @Test
  void aMissingFileIsNotMadeForReading() throws IOException {
    Path path = directory.resolve("file");
    assertThatThrownBy(() -> disk.openForRead(path)).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> disk.list(path)).isInstanceOf(NoSuchFileException.class);
    assertThat(disk.exists(path)).isFalse();
  }

  @Test
  void renameReplacesAndDeleteIsRepeatable() throws IOException {
    Path a = write("a", "new");
    Path b = write("b", "old");
    disk.rename(a, b);
    disk.fsyncDirectory(directory);
    assertThat(disk.list(directory)).containsExactly(Path.of("b"));
    assertThat(Files.readString(b)).isEqualTo("new");
    disk.delete(b);
    disk.delete(b);
    assertThat(disk.list(directory)).isEmpty();
  }

  @Test
  void anOpenDirectoryIsFsyncedWithoutOpeningItAgain() throws IOException {
    Path folder = Files.createDirectory(directory.resolve("folder"));
    try (OpenDirectory opened = disk.openDirectory(folder)) {
      disk.rename(folder, directory.resolve("renamed"));
      assertThatThrownBy(() -> disk.fsyncDirectory(folder)).isInstanceOf(NoSuchFileException.class);
      opened.fsync();
    }
  }

  @Test
  void namesAreListedSorted() throws IOException {
    write("b", "");
    write("a", "");
    disk.createDirectories(directory.resolve("c"));
    assertThat(disk.list(directory)).containsExactly(Path.of("a"), Path.of("b"), Path.of("c"));
  }

  @Test
  void directoriesAreMadeDownwards() throws IOException {
    Path deep = directory.resolve("x/y/z");
    disk.createDirectories(deep);
    disk.createDirectories(deep);
    assertThat(disk.isDirectory(deep)).isTrue();
    Path file = write("file", "");
    assertThatThrownBy(() -> disk.createDirectories(file))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void aLockHasOneHolderUntilItIsGivenBack() throws IOException {
    Path path = directory.resolve("lock");
    Closeable lock = disk.tryLock(path).orElseThrow();
    assertThat(disk.tryLock(path)).isEmpty();
    assertThat(RealWorld.create().disk().tryLock(path)).isEmpty();
    lock.close();
    Closeable second = disk.tryLock(path).orElseThrow();
    lock.close();
    assertThat(disk.tryLock(path)).isEmpty();
    second.close();
  }

  @Test
  void aRefusedHolderDoesNotTakeTheLockFromTheKernel() throws IOException {
    Path locks = Path.of("/proc/locks");
    Assumptions.assumeTrue(Files.isReadable(locks));
    Path path = directory.resolve("lock");
    Closeable lock = disk.tryLock(path).orElseThrow();
    String inode = ":" + Files.getAttribute(path, "unix:ino") + " ";
    assertThat(Files.readString(locks)).contains(inode);
    assertThat(disk.tryLock(path)).isEmpty();
    assertThat(Files.readString(locks)).contains(inode);
    lock.close();
    assertThat(Files.readString(locks)).doesNotContain(inode);
  }

  private Path write(String name, String text) throws IOException {
    Path path = directory.resolve(name);
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(bytes(text));
    }
    return path;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  private static String text(DiskFile file, long position, int atMost) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(atMost);
    int read = file.read(buffer, position);
    return new String(buffer.array(), 0, read, UTF_8);
  }
}
