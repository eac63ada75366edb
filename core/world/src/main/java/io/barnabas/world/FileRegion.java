package io.barnabas.world;

/**
 * A range of bytes in an open file.
 *
 * @param file stays open as long as the object that provided the region
 * @param position the position of the first byte
 * @param length the length in bytes
 */
public record FileRegion(DiskFile file, long position, int length) {}
