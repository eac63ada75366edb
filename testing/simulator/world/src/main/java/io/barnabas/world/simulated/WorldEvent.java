package io.barnabas.world.simulated;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/** Something that a machine has just done; see {@link SimulatedWorld#observe}. */
public sealed interface WorldEvent {
  /** The name of the machine that did it. */
  String machine();

  /** A change of the machine's disk has taken effect. */
  record DiskChanged(String machine, DiskOperation operation, Path path) implements WorldEvent {}

  /**
   * Bytes are on their way.
   *
   * @param to the receiver; its host name is the name of its machine
   * @param bytes as the program handed them over in one buffer
   * @param reply has the bytes that come back over this connection take at least so many
   *     nanoseconds from now on
   * @param following does the same for the further bytes in this direction
   */
  record Sent(
      String machine,
      InetSocketAddress to,
      ByteBuffer bytes,
      LongConsumer reply,
      LongConsumer following)
      implements WorldEvent {}
}
