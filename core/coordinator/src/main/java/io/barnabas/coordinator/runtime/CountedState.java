package io.barnabas.coordinator.runtime;

import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The present size of one partition's state. For any thread.
 *
 * @param bytesOfName that of one name in it
 */
record CountedState(LongSupplier bytes, ToLongFunction<String> bytesOfName) {}
