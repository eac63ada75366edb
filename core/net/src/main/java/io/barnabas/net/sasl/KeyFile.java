package io.barnabas.net.sasl;

import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the public keys that verify OAuth tokens from a local JWKS file. */
final class KeyFile implements KeySource {
  private final World world;
  private final Path path;

  KeyFile(World world, URI address) {
    this.world = world;
    path = Path.of(address);
  }

  @Override
  public String read() throws IOException {
    try (DiskFile file = world.disk().openForRead(path)) {
      if (file.size() > MAX_BYTES) {
        throw KeySource.tooLong();
      }
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      int read = 0;
      while (content.hasRemaining() && read >= 0) {
        read = file.read(content, content.position());
      }
      return StandardCharsets.UTF_8.decode(content.flip()).toString();
    } catch (NoSuchFileException e) {
      throw new IOException("there is no such file", e);
    }
  }
}
