package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.coordinator.StateMachine;

/**
 * The state machine and the tasks that a coordinator runs for each partition that it leads.
 *
 * @param machine decides the commands
 * @param tasks the work on other nodes that the states require
 * @param <S> the state of one partition
 */
public record CoordinatorLogic<S, C>(StateMachine<S, C, ?> machine, RemoteTasks<S, C, ?> tasks) {}
