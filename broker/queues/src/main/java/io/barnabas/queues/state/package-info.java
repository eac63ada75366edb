/**
 * The APIs of the share coordinator, and the client by which nodes call them. The decisions are in
 * the module coordinator. Start at {@link io.barnabas.queues.state.ShareStateFeature} and {@link
 * io.barnabas.queues.state.ShareStateClient}.
 */
@NullMarked
package io.barnabas.queues.state;

import org.jspecify.annotations.NullMarked;
