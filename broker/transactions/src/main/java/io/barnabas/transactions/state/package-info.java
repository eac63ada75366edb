/**
 * Transactional ids and their newest transactions: the state machine of a partition of {@code
 * __transaction_state}, with Kafka's record formats. Its decisions depend on nothing but their
 * arguments.
 *
 * <p>Start at {@link io.barnabas.transactions.state.Transaction}, whose head shows the states.
 * {@link io.barnabas.transactions.state.TransactionCommand} lists the commands, and {@link
 * io.barnabas.transactions.state.MarkerTasks} ends decided transactions in their partitions.
 */
@NullMarked
package io.barnabas.transactions.state;

import org.jspecify.annotations.NullMarked;
