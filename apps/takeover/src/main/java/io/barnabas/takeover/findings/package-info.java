/**
 * What stands in the way of a takeover, and what its operator should know. See {@link
 * io.barnabas.takeover.findings.Findings}.
 */
@NullMarked
package io.barnabas.takeover.findings;

import org.jspecify.annotations.NullMarked;
