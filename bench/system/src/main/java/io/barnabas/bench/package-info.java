/**
 * The command line of {@code bench/run}, and the list of measures. Promises that all contenders get
 * the same requests in interleaved repetitions. No test asserts a figure.
 */
@NullMarked
package io.barnabas.bench;

import org.jspecify.annotations.NullMarked;
