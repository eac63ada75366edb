package io.barnabas.net.sasl;

import io.barnabas.world.World;
import java.io.IOException;

/** A file or server with the keys of tokens. For one thread at a time. */
interface KeySource {
  /** No issuer's keys are this long. */
  int MAX_BYTES = 1 << 20;

  /** Reads all keys, as text in the format JWKS of at most {@link #MAX_BYTES}. */
  String read() throws IOException;

  static KeySource of(World world, TokenSettings.Keys settings) {
    return settings.address().getScheme().equals("file")
        ? new KeyFile(world, settings.address())
        : new KeyServer(world, settings, KeyServer.MAX_NANOS);
  }

  /** An error for more bytes than {@link #MAX_BYTES}. */
  static IOException tooLong() {
    return new IOException("it has more than %s bytes".formatted(MAX_BYTES));
  }
}
