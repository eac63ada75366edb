package io.barnabas.world.simulated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Makes the temporary directories of tests below {@code target}, so that tests can run where the
 * system's one takes no files. A module asks for it in its {@code junit-platform.properties}.
 */
public final class BuildDirectories implements TempDirFactory {
  private static final Path PARENT = Path.of("target", "temporary");

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
      throws IOException {
    return Files.createTempDirectory(Files.createDirectories(PARENT).toAbsolutePath(), "test");
  }
}
