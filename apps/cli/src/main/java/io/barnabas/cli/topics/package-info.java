/**
 * The arguments and output of {@code barnabas topics}. Start at {@link
 * io.barnabas.cli.topics.TopicsCommand}.
 */
@NullMarked
package io.barnabas.cli.topics;

import org.jspecify.annotations.NullMarked;
