// Logs in with kafkajs; takes the arguments of LoggingIn.java.
// Tries each mechanism with the right secret and with a wrong one, and prints what became of it.

const fs = require("fs");
const path = require("path");
const { Kafka, logLevel } = require("kafkajs");

const [saslServers, tlsServers, username, password, secrets] = process.argv.slice(2);

function read(file) {
  return fs.readFileSync(path.join(secrets, file), "utf8");
}

function login(mechanism, isRight) {
  const owner = isRight ? username : "stranger";
  if (mechanism === "TLS") {
    const [ca, key, cert] = ["node.crt.pem", `${owner}.key.pem`, `${owner}.crt.pem`].map(read);
    return { brokers: [tlsServers], ssl: { ca, key, cert } };
  }
  const secret =
    mechanism === "OAUTHBEARER"
      ? { oauthBearerProvider: async () => ({ value: read(`${owner}.token`) }) }
      : { username, password: isRight ? password : "wrong" };
  return { brokers: [saslServers], sasl: { mechanism: mechanism.toLowerCase(), ...secret } };
}

// A node refuses a certificate with an alert of TLS, and closes the connection.
// The client may notice either first.
function isRefusal(error) {
  return (
    error.name === "KafkaJSSASLAuthenticationError" || /alert|EPIPE|ECONNRESET/.test(error.message)
  );
}

async function outcome(settings) {
  const admin = new Kafka({
    ...settings,
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
    connectionTimeout: 60_000,
    authenticationTimeout: 60_000,
  }).admin();
  try {
    await admin.connect();
    return (await admin.listTopics()).includes("private") ? "in" : "without rights";
  } catch (error) {
    return isRefusal(error) ? "refused" : String(error);
  } finally {
    await admin.disconnect();
  }
}

async function main() {
  for (const mechanism of ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "TLS"]) {
    for (const isRight of [true, false]) {
      console.log(mechanism, isRight ? "True" : "False", await outcome(login(mechanism, isRight)));
    }
  }
}

main();
