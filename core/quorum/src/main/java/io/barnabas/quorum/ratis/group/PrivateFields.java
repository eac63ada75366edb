package io.barnabas.quorum.ratis.group;

import java.lang.reflect.Field;

/** Reads private fields of Ratis by reflection, where it has no public accessor. */
final class PrivateFields {
  private PrivateFields() {}

  /**
   * Returns the value of a private field by reflection. The object's own class must declare the
   * field, and its value must not be null.
   */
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
