/**
 * Subjects and schemas, as a user may see them.
 *
 * <p>Owns the client of the registry's API, which any broker serves on its Kafka port with the
 * user's ACLs, for the built-in registry or an outside one. Start at {@link
 * io.barnabas.admin.schemas.Subjects}.
 */
@NullMarked
package io.barnabas.admin.schemas;

import org.jspecify.annotations.NullMarked;
