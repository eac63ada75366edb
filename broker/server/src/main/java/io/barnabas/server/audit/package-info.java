/**
 * Records of the changes that clients have made and of refused requests, on their way to the
 * audit's topic. Start at {@link io.barnabas.server.audit.AuditTrail}.
 */
@NullMarked
package io.barnabas.server.audit;

import org.jspecify.annotations.NullMarked;
