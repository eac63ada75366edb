/**
 * The producers and consumers that work while random faults strike, and record their histories.
 * Start reading at {@link io.barnabas.chaos.clients.Workload}.
 */
@NullMarked
package io.barnabas.chaos.clients;

import org.jspecify.annotations.NullMarked;
