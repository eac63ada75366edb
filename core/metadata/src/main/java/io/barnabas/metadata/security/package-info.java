/**
 * Owns the validation rules for new ACLs and for client quotas, which several features apply. They
 * are pure functions of the metadata image. Start at {@link
 * io.barnabas.metadata.security.CreateAcls}.
 */
@NullMarked
package io.barnabas.metadata.security;

import org.jspecify.annotations.NullMarked;
