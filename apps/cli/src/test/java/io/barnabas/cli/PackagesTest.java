package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipes of the packages. {@code packaging/try-package} tries the packages themselves. */
class PackagesTest {
  private static final Path RELEASE = Path.of("../../packaging");

  @Test
  void theServiceKeepsItsDataFromOtherUsers() throws IOException {
    assertThat(Files.readAllLines(RELEASE.resolve("debian/barnabas.service")))
        .contains("StateDirectoryMode=0750", "UMask=0027");
  }

  @Test
  void anUpgradeClosesTheDataOfAnEarlierRelease(@TempDir Path root) throws Exception {
    Path data = Files.createDirectories(root.resolve("var/lib/barnabas"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path tools = Files.createDirectory(root.resolve("tools"));
    Files.createSymbolicLink(tools.resolve("getent"), Path.of("/bin/true"));
    Files.createSymbolicLink(tools.resolve("dpkg-statoverride"), Path.of("/bin/false"));
    String script =
        Files.readString(RELEASE.resolve("debian/postinst"))
            .replaceAll("(?<=[ =\"])/(usr/lib|var|etc|run)/", root + "/$1/");
    ProcessBuilder postinst =
        new ProcessBuilder("sh", "-c", script, "postinst", "configure", "0.1.0").inheritIO();
    postinst.environment().merge("PATH", tools + ":", (old, own) -> own + old);
    assertThat(postinst.start().waitFor()).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
        .isEqualTo("rwxr-x---");
  }

  @Test
  void theRuntimeHasTheModulesOfMonitoringAgents() throws IOException {
    assertThat(Files.readAllLines(RELEASE.resolve("make")))
        .filteredOn(line -> line.startsWith("modules="))
        .flatMap(line -> List.of(line.split("[=, ]", -1)))
        .contains("java.instrument", "java.desktop", "jdk.httpserver");
  }
}
