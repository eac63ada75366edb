package io.barnabas.api.pipeline;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Accesses the throttleTimeMs field of a response class through method handles. Nearly all
 * responses have this field, but their generated classes share no interface for it.
 */
record ThrottleTime(MethodHandle getter, MethodHandle setter) {
  /**
   * Caches the accessors of each response class on first use. Looking up all of them eagerly would
   * add a tenth to the startup time.
   */
  private static final ClassValue<Optional<ThrottleTime>> FIELDS =
      new ClassValue<>() {
        @Override
        protected Optional<ThrottleTime> computeValue(Class<?> response) {
          return find(response);
        }
      };

  /**
   * Returns the accessors for the throttle time of a response, or empty if it has no such field.
   */
  static Optional<ThrottleTime> of(ApiMessage response) {
    return FIELDS.get(response.getClass());
  }

  private static Optional<ThrottleTime> find(Class<?> response) {
    MethodHandles.Lookup lookup = MethodHandles.publicLookup();
    try {
      return Optional.of(
          new ThrottleTime(
              lookup
                  .findVirtual(response, "throttleTimeMs", methodType(int.class))
                  .asType(methodType(int.class, ApiMessage.class)),
              lookup
                  .findVirtual(response, "setThrottleTimeMs", methodType(response, int.class))
                  .asType(methodType(void.class, ApiMessage.class, int.class))));
    } catch (NoSuchMethodException | IllegalAccessException e) {
      return Optional.empty();
    }
  }

  int get(ApiMessage response) {
    try {
      return (int) getter.invokeExact(response);
    } catch (Throwable e) {
      throw new IllegalStateException("A generated method failed", e);
    }
  }

  /** Sets the response's throttle time, unless it already has a longer one. */
  void raise(ApiMessage response, int milliseconds) {
    if (get(response) >= milliseconds) {
      return;
    }
    try {
      setter.invokeExact(response, milliseconds);
    } catch (Throwable e) {
      throw new IllegalStateException("A generated method failed", e);
    }
  }
}
