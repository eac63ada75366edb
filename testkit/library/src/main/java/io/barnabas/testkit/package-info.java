/**
 * A real Barnabas cluster for tests, as child processes. Start at {@link
 * io.barnabas.testkit.TestCluster}, or at {@link io.barnabas.testkit.BarnabasTest} for JUnit.
 */
@NullMarked
package io.barnabas.testkit;

import org.jspecify.annotations.NullMarked;
