/**
 * The command line of {@code bench/run}, and the list of measures. Promises that all contenders get
 * the same requests in interleaved repetitions. Nothing here is asserted by a test.
 */
@NullMarked
package io.barnabas.bench;

import org.jspecify.annotations.NullMarked;
