package io.barnabas.coordinator.runtime;

import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Supplies the current heap size of one coordinator partition's state. Any thread may use it.
 *
 * @param bytesOfName returns the heap size of one name in the state, such as a group
 */
record CountedState(LongSupplier bytes, ToLongFunction<String> bytesOfName) {}
