/**
 * One contender's turn at one measure: starts its nodes and collects its figures. Start reading at
 * {@link io.barnabas.bench.trial.Measure}.
 */
@NullMarked
package io.barnabas.bench.trial;

import org.jspecify.annotations.NullMarked;
