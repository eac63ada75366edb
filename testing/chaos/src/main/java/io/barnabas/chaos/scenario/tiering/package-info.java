/**
 * The scenario of tiered storage on a real S3 server. Start with {@link
 * io.barnabas.chaos.scenario.tiering.TieringRun}.
 */
@NullMarked
package io.barnabas.chaos.scenario.tiering;

import org.jspecify.annotations.NullMarked;
