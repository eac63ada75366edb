/**
 * The endpoints of the JSON API, one class for each subject. They are thin wrappers around the
 * admin module. Start at {@link io.barnabas.console.api.Endpoints}.
 */
@NullMarked
package io.barnabas.console.api;

import org.jspecify.annotations.NullMarked;
