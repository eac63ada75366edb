package io.barnabas.queues.window;

import io.barnabas.queues.settings.ShareGroupConfig;

/**
 * The inputs of a step that come from outside the state machine.
 *
 * @param monotonicMs for locks and back-offs in memory
 * @param wallMs for records' timestamps and stored back-offs
 */
public record StepInputs(long monotonicMs, long wallMs, ShareGroupConfig config) {}
