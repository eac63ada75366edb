/**
 * Owns the audit: the changes that clients have made and their refused requests, as log lines and
 * as records for the audit topic. Start at {@link io.barnabas.api.audit.Auditor}, then {@link
 * io.barnabas.api.audit.AuditLog}.
 */
@NullMarked
package io.barnabas.api.audit;

import org.jspecify.annotations.NullMarked;
