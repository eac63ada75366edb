package io.barnabas.world;

/**
 * A part of a file.
 *
 * @param file open as long as the object that the region belongs to
 * @param position the position of the first byte
 * @param length in bytes
 */
public record FileRegion(DiskFile file, long position, int length) {}
