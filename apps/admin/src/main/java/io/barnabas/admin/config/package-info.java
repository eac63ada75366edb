/**
 * The dynamic configuration: settings, quotas, feature levels and client metrics subscriptions.
 * Start at {@link io.barnabas.admin.config.ResourceSettings}.
 */
@NullMarked
package io.barnabas.admin.config;

import org.jspecify.annotations.NullMarked;
