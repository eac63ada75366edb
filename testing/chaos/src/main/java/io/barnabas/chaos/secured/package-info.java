/**
 * What {@code testing/chaos/run --secured} adds: TLS, authentication and ACLs, new certificates and
 * new passwords while faults strike, and a watch over each authentication of each client.
 *
 * <p>Start reading at {@link io.barnabas.chaos.secured.SecuredSetup}, which comes before the nodes,
 * and {@link io.barnabas.chaos.secured.SecuredRun}, which goes on beside the faults.
 */
@NullMarked
package io.barnabas.chaos.secured;

import org.jspecify.annotations.NullMarked;
