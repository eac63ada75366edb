/** A client that is subject to ACLs, which the operator changes while things go wrong. */
@NullMarked
package io.barnabas.clusters.simulation.security;

import org.jspecify.annotations.NullMarked;
