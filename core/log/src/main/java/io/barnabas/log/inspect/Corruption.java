package io.barnabas.log.inspect;

import java.nio.file.Path;

/**
 * A corrupt region of a file.
 *
 * @param position the position of the first corrupt byte, as far as that is known
 * @param bytes the number of corrupt bytes, or -1 if unknown
 * @param firstOffset the first offset that may be affected, or -1 if there is none
 * @param lastOffset the last offset that may be affected, or -1 if unknown
 * @param what the problem, such as {@code does not match its checksum}
 */
public record Corruption(
    Path file, long position, long bytes, long firstOffset, long lastOffset, String what)
    implements SegmentRegion {

  static Corruption of(Path file, long position, String what) {
    return new Corruption(file, position, -1, -1, -1, what);
  }

  /**
   * Describes the corruption in one line for an operator, without the file's name and without a
   * full stop.
   */
  public String sentence() {
    StringBuilder text = new StringBuilder("at byte ").append(position).append(' ').append(what);
    if (bytes >= 0) {
      text.append(", ").append(bytes).append(" bytes");
    }
    if (firstOffset >= 0 && lastOffset >= 0) {
      text.append(", offsets ").append(firstOffset).append(" to ").append(lastOffset);
    } else if (firstOffset >= 0) {
      text.append(", offsets from ").append(firstOffset).append(" on");
    }
    return text.toString();
  }
}
