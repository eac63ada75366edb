package example;

import io.barnabas.testkit.BarnabasTest;

/** The same test with TLS and SASL. The application needs no settings for them. */
@BarnabasTest(topics = "orders", tls = true, users = "billing=secret", shared = true)
class SecureBillingTest extends BillingTest {}
