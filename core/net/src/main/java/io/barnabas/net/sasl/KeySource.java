package io.barnabas.net.sasl;

import io.barnabas.world.World;
import java.io.IOException;

/**
 * A file or server from which the public keys that verify OAuth tokens are read. Not thread-safe.
 */
interface KeySource {
  /** The maximum size of a JWKS document. No real issuer's key set is this large. */
  int MAX_BYTES = 1 << 20;

  /** Reads all keys and returns them as a JWKS document of at most {@link #MAX_BYTES}. */
  String read() throws IOException;

  static KeySource of(World world, TokenSettings.Keys settings) {
    return settings.address().getScheme().equals("file")
        ? new KeyFile(world, settings.address())
        : new KeyServer(world, settings, KeyServer.MAX_NANOS);
  }

  /** Creates the exception for a JWKS document that is larger than {@link #MAX_BYTES}. */
  static IOException tooLong() {
    return new IOException("it has more than %s bytes".formatted(MAX_BYTES));
  }
}
