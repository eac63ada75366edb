package io.barnabas.quorum.ratis.group;

import java.lang.reflect.Field;

/** Reads fields of Ratis to which it has no public way. */
final class PrivateFields {
  private PrivateFields() {}

  /** A field that the object's own class declares, and that is never null. */
  static Object read(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis has other fields than 3.3.0", e);
    }
  }
}
