/**
 * Serves the console's page and its JSON API: routing, inputs, errors, the checks against other web
 * sites, and the OpenAPI description. Start at {@link io.barnabas.console.web.WebConsole}.
 */
@NullMarked
package io.barnabas.console.web;

import org.jspecify.annotations.NullMarked;
