package io.barnabas.net.sasl;

import java.util.function.LongSupplier;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * A delegation token, as an authentication needs it.
 *
 * @param owner the user as which the client authenticates
 * @param credential checks the token's HMAC, which is the client's password
 * @param leftMs the time for which the token still counts; 0 or less once it has ended. A renewal
 *     or an early end changes it. Thread-safe; never waits
 */
public record DelegationCredential(String owner, ScramCredential credential, LongSupplier leftMs) {}
