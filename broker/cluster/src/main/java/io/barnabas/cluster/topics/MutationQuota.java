package io.barnabas.cluster.topics;

import io.barnabas.api.quotas.Quota;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.net.Call;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Charges one request to its client's quota of created and deleted partitions. In newer API
 * versions the request is refused with THROTTLING_QUOTA_EXCEEDED while the quota is exceeded. Older
 * versions lack that error, so the request is executed and the client is throttled afterwards.
 */
final class MutationQuota implements PartitionQuota {
  private final Optional<Quota> quota;
  private final boolean isStrict;
  private int taken;
  private volatile long owedNanos;

  /**
   * Looks up the controller mutation quota of the call's client.
   *
   * @param strictSince the first version of the API that supports THROTTLING_QUOTA_EXCEEDED
   */
  MutationQuota(Quotas quotas, Call call, int strictSince) {
    quota = quotas.find(QuotaKind.CONTROLLER_MUTATION, call);
    isStrict = call.version() >= strictSince;
  }

  @Override
  public void begin() {
    if (taken > 0) {
      quota.ifPresent(each -> each.take(-taken));
    }
    taken = 0;
    owedNanos = 0;
  }

  @Override
  public void charge(int partitions) {
    if (quota.isEmpty()) {
      return;
    }
    if (isStrict) {
      owedNanos = quota.get().owedNanos();
      if (owedNanos > 0) {
        throw new ThrottlingQuotaExceededException(
            throttleTimeMs(), Errors.THROTTLING_QUOTA_EXCEEDED.message());
      }
    }
    long owedNow = quota.get().take(partitions);
    taken += partitions;
    owedNanos = isStrict ? 0 : owedNow;
  }

  /** For how long the client should send no further request; 0 if it may at once. */
  int throttleTimeMs() {
    return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(owedNanos));
  }
}
