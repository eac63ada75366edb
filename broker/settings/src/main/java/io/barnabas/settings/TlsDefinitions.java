package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;
import static org.apache.kafka.common.config.ConfigDef.ValidString.in;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;

/**
 * The settings of listeners with the protocol SSL. Each may also be given for one listener alone,
 * as {@code listener.name.<name>.<setting>}.
 */
final class TlsDefinitions {
  private TlsDefinitions() {}

  static void define(ConfigDef d) {
    keys(d);
    trust(d);
    protocol(d);
  }

  private static void keys(ConfigDef d) {
    d.define(
        "ssl.keystore.type",
        STRING,
        "JKS",
        CaseInsensitiveValidString.in("JKS", "JCEKS", "PKCS12", "PEM"),
        MEDIUM,
        "The form of ssl.keystore.location.");
    d.define(
        "ssl.keystore.location",
        STRING,
        "",
        HIGH,
        "The file with this node's private key and certificate, for listeners with the"
            + " protocol SSL; listener.name.NAME.ssl.keystore.location, NAME in small letters,"
            + " goes before it for one listener. The same holds for all settings that begin"
            + " with ssl. In a PEM file the key comes first, then the certificate and its chain"
            + " of signers. A file that changes is read anew within a minute.");
    d.define(
        "ssl.keystore.password",
        PASSWORD,
        null,
        HIGH,
        "The password of the file in ssl.keystore.location.");
    d.define(
        "ssl.key.password",
        PASSWORD,
        null,
        HIGH,
        "The password of the private key in ssl.keystore.location, if the key has one of its"
            + " own.");
    d.define(
        "ssl.keystore.key",
        PASSWORD,
        null,
        HIGH,
        "The private key as PEM text, in place of ssl.keystore.location; ssl.keystore.type"
            + " must be PEM.");
    d.define(
        "ssl.keystore.certificate.chain",
        PASSWORD,
        null,
        HIGH,
        "The certificate for ssl.keystore.key and its chain of signers, as PEM text.");
  }

  private static void trust(ConfigDef d) {
    d.define(
        "ssl.truststore.type",
        STRING,
        "JKS",
        CaseInsensitiveValidString.in("JKS", "JCEKS", "PKCS12", "PEM"),
        MEDIUM,
        "The form of ssl.truststore.location.");
    d.define(
        "ssl.truststore.location",
        STRING,
        "",
        HIGH,
        "The file with the certificates of the authorities that this node trusts. A node"
            + " that only shows its own certificate to clients needs none.");
    d.define(
        "ssl.truststore.password",
        PASSWORD,
        null,
        HIGH,
        "The password of the file in ssl.truststore.location.");
    d.define(
        "ssl.truststore.certificates",
        PASSWORD,
        null,
        HIGH,
        "The certificates that this node trusts as PEM text, in place of"
            + " ssl.truststore.location; ssl.truststore.type must be PEM.");
  }

  private static void protocol(ConfigDef d) {
    d.define(
        "ssl.client.auth",
        STRING,
        "none",
        in("required", "requested", "none"),
        MEDIUM,
        "Whether clients must show a certificate too. For listeners with the protocol"
            + " SASL_SSL only listener.name.NAME.ssl.client.auth counts.");
    d.define(
        "ssl.principal.mapping.rules",
        STRING,
        "DEFAULT",
        MEDIUM,
        "How the name in a client's certificate becomes the name of a user, as in Kafka:"
            + " RULE:pattern/replacement/ with L or U behind it for small or capital letters, and"
            + " commas between rules. The first rule that fits counts. DEFAULT takes the name as it"
            + " is.");
    d.define(
        "ssl.enabled.protocols",
        LIST,
        "TLSv1.2,TLSv1.3",
        ConfigDef.ValidList.in(true, "TLSv1.2", "TLSv1.3", "TLSv1.1", "TLSv1", "SSLv3"),
        MEDIUM,
        "The versions of TLS that are spoken. Those before TLSv1.2 are ignored.");
    d.define(
        "ssl.cipher.suites",
        LIST,
        "",
        LOW,
        "The cipher suites that are used, by their names in Java. Empty means those of the JDK.");
    d.define(
        "ssl.endpoint.identification.algorithm",
        STRING,
        "https",
        CaseInsensitiveValidString.in("https", ""),
        LOW,
        "How a node checks that a peer's certificate is for the host that it connects to."
            + " Empty switches the check off.");
  }
}
