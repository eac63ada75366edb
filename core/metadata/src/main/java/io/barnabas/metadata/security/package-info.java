/**
 * Owns the rules for new ACLs and for client quotas, which several features apply. Start at {@link
 * io.barnabas.metadata.security.CreateAcls}.
 */
@NullMarked
package io.barnabas.metadata.security;

import org.jspecify.annotations.NullMarked;
