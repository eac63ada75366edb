/**
 * The command line of {@code testing/chaos/run}: faults on real node processes under real clients,
 * at random or by a scripted scenario. Promises: everything it starts or makes on the machine is
 * gone at its end, also after Ctrl-C; exit code 1 means that a check has failed.
 *
 * <p>Start reading at {@link io.barnabas.chaos.Chaos}.
 */
@NullMarked
package io.barnabas.chaos;

import org.jspecify.annotations.NullMarked;
