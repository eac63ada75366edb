package io.barnabas.admin.schemas;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/** How a record names its schema: a magic byte, and then an ID or a GUID. */
public sealed interface SchemaId {
  record Numeric(int id) implements SchemaId {
    @Override
    public String toString() {
      return Integer.toString(id);
    }

    /**
     * Returns the payload prefixed with the magic byte and this schema ID, as a serializer writes a
     * key or a value.
     */
    byte[] prependTo(byte[] rest) {
      return ByteBuffer.allocate(1 + Integer.BYTES + rest.length)
          .put((byte) 0)
          .putInt(id)
          .put(rest)
          .array();
    }
  }

  record Guid(UUID guid) implements SchemaId {
    @Override
    public String toString() {
      return guid.toString();
    }
  }

  /** Reads an ID, and moves the position behind it. Empty if the bytes begin with none. */
  static Optional<SchemaId> read(ByteBuffer bytes) {
    int magic = bytes.hasRemaining() ? bytes.get() : -1;
    if (magic == 0 && bytes.remaining() >= Integer.BYTES) {
      int id = bytes.getInt();
      // IDs begin at 1. A small number of 64 bits begins with zeros, too.
      return id > 0 ? Optional.of(new Numeric(id)) : Optional.empty();
    }
    return magic == 1 && bytes.remaining() >= 2 * Long.BYTES
        ? Optional.of(new Guid(new UUID(bytes.getLong(), bytes.getLong())))
        : Optional.empty();
  }
}
