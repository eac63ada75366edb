package io.barnabas.net.sasl;

import java.util.function.LongSupplier;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * The data that is needed to authenticate a client with a delegation token.
 *
 * @param owner the user as which the client authenticates
 * @param credential checks the token's HMAC, which is the client's password
 * @param leftMs supplies the token's remaining lifetime; 0 or less once it has expired. Renewing or
 *     expiring the token changes it. Thread-safe; never waits
 */
public record DelegationCredential(String owner, ScramCredential credential, LongSupplier leftMs) {}
