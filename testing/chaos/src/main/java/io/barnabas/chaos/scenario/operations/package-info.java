/**
 * Scenarios for the procedures of operators: backup and restore, rolling upgrade, and securing an
 * open cluster.
 */
@NullMarked
package io.barnabas.chaos.scenario.operations;

import org.jspecify.annotations.NullMarked;
