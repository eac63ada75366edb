package io.barnabas.transactions.state;

/**
 * The limits for transactions, from the settings of these names.
 *
 * @param maxTimeoutMs transaction.max.timeout.ms
 * @param idExpirationMs transactional.id.expiration.ms
 * @param expiryIntervalMs transaction.remove.expired.transaction.cleanup.interval.ms
 */
public record TransactionLimits(int maxTimeoutMs, long idExpirationMs, long expiryIntervalMs) {}
