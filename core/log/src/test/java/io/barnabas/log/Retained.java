package io.barnabas.log;

import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.segment.OpenFiles;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a log holds, from the objects that its state leads to. Unlike the JVM's
 * own numbers, the result does not depend on other tests or on the garbage collector.
 */
final class Retained {
  private static final int HEADER_BYTES = 12;
  private static final int MAP_ENTRY_BYTES = 40;

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Object> waiting = new ArrayDeque<>();

  private Retained() {}

  static long bytes(PartitionLog log) {
    Retained walk = new Retained();
    walk.add(log.parts().producers());
    walk.add(log.parts().transactions());
    long bytes = 0;
    while (!walk.waiting.isEmpty()) {
      bytes += HEADER_BYTES + walk.visit(walk.waiting.remove());
    }
    return bytes;
  }

  private void add(@Nullable Object found) {
    boolean isShared =
        found instanceof DirectoryServices
            || found instanceof WatchedDisk
            || found instanceof OpenFiles;
    if (found != null && !isShared && seen.add(found)) {
      waiting.add(found);
    }
  }

  private long visit(Object object) {
    Class<?> type = object.getClass();
    if (type.isArray()) {
      for (int i = 0; !type.getComponentType().isPrimitive() && i < Array.getLength(object); i++) {
        add(Array.get(object, i));
      }
      return Array.getLength(object) * bytesOf(type.getComponentType());
    } else if (object instanceof Collection<?> all) {
      all.forEach(this::add);
      return all.size() * bytesOf(Object.class);
    } else if (object instanceof Map<?, ?> all) {
      all.keySet().forEach(this::add);
      all.values().forEach(this::add);
      return (long) all.size() * MAP_ENTRY_BYTES;
    } else if (object instanceof ByteBuffer buffer) {
      return buffer.capacity();
    }
    return type.getName().startsWith("io.barnabas.log.") && !type.isHidden() ? fields(object) : 0;
  }

  private long fields(Object object) {
    long bytes = 0;
    for (Field field : object.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        bytes += bytesOf(field.getType());
        if (!field.getType().isPrimitive()) {
          add(value(field, object));
        }
      }
    }
    return bytes;
  }

  private static @Nullable Object value(Field field, Object object) {
    try {
      field.setAccessible(true);
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field + " cannot be read", e);
    }
  }

  private static long bytesOf(Class<?> type) {
    return type == long.class ? Long.BYTES : type == byte.class ? 1 : Integer.BYTES;
  }
}
