package io.barnabas.api.pipeline;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The field of an API's responses that tells clients for how long they should pause. Nearly all
 * responses have it, but their generated classes share no type with it.
 */
record ThrottleTime(MethodHandle getter, MethodHandle setter) {
  /** Looks a field up when it is first needed. For all APIs that would take a tenth of a start. */
  private static final ClassValue<Optional<ThrottleTime>> FIELDS =
      new ClassValue<>() {
        @Override
        protected Optional<ThrottleTime> computeValue(Class<?> response) {
          return find(response);
        }
      };

  /** The field in a response; empty if it has none. */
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

  /** Sets the time, unless the response has a longer one. */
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
