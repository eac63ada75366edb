package io.barnabas.settings;

/** Sentences that tell an operator which features of Apache Kafka are missing here. */
final class MissingFeatures {
  static final String AUTHORIZER =
      "Only an authorizer plug-in would enforce it, and authorizer.class.name names none.";
  static final String QUOTAS = "The quotas that 'barnabas quotas' sets are enforced, no others.";
  static final String METRICS =
      "Metrics reporters are not loaded. Read the metrics at http.listener, or your monitoring"
          + " stays empty.";
  static final String CRYPTO =
      "Plug-ins for TLS and security providers are not loaded: the JDK encrypts.";

  private MissingFeatures() {}
}
