/**
 * Collects the obstacles that prevent a takeover, and the notes for its operator. See {@link
 * io.barnabas.takeover.findings.Findings}.
 */
@NullMarked
package io.barnabas.takeover.findings;

import org.jspecify.annotations.NullMarked;
