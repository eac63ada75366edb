package io.barnabas.settings;

/** Sentences that tell an operator which features of Apache Kafka are missing here. */
public final class MissingFeatures {
  static final String ACCESS =
      "No other classes are loaded: authorizer.class.name switches ACLs on.";

  /**
   * The message for settings that ask for a SASL mechanism or a plug-in class that Barnabas lacks.
   */
  public static final String SASL =
      "Clients authenticate with SASL PLAIN, SCRAM, OAUTHBEARER and GSSAPI, nodes with PLAIN, SCRAM"
          + " and GSSAPI: there are no classes of your own.";

  static final String QUOTAS = "The quotas that 'barnabas quotas' sets are enforced, no others.";
  static final String POLICIES =
      "No other classes are loaded: no policy would check the topics and settings of clients.";
  static final String METRICS =
      "No other classes are loaded. Read the metrics at http.listener, or your monitoring stays"
          + " empty.";
  static final String CRYPTO = "No other classes are loaded: the JDK encrypts.";

  private MissingFeatures() {}
}
