/** Owns the writing of the audit topic. Start at {@link io.barnabas.server.audit.AuditFeature}. */
@NullMarked
package io.barnabas.server.audit;

import org.jspecify.annotations.NullMarked;
