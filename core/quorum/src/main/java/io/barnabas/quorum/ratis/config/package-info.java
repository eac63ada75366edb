/**
 * Owns the options of a quorum, and their translation into the settings of Ratis. Start at {@link
 * io.barnabas.quorum.ratis.config.RatisOptions}.
 */
@NullMarked
package io.barnabas.quorum.ratis.config;

import org.jspecify.annotations.NullMarked;
