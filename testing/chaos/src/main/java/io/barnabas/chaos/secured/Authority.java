package io.barnabas.chaos.secured;

import io.barnabas.harness.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Makes the nodes' keys and certificates with {@code openssl}. One thread for each node. */
final class Authority {
  private static final String NEW_CERTIFICATE =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365";

  private final Path directory;
  private final AtomicLong serials = new AtomicLong();

  private Authority(Path directory) {
    this.directory = directory;
  }

  /** Makes the authority's own key and certificate in a new directory. */
  static Authority create(Path directory) throws IOException, InterruptedException {
    Authority authority = new Authority(Files.createDirectories(directory));
    authority.make("authority", List.of());
    return authority;
  }

  /**
   * Replaces a node's file with one that has a new key and certificate.
   *
   * @param address of the node, as digits
   * @return the certificate's serial number
   */
  long issue(int node, String address) throws IOException, InterruptedException {
    long serial = serials.incrementAndGet();
    String name = "node-" + node;
    List<String> options = new ArrayList<>();
    options.addAll(List.of("-CA", file("authority.crt"), "-CAkey", file("authority.key")));
    options.addAll(List.of("-set_serial", Long.toString(serial)));
    options.addAll(List.of("-addext", "subjectAltName=IP:" + address));
    options.addAll(List.of("-addext", "basicConstraints=CA:FALSE"));
    make(name, options);
    Path whole = directory.resolve(name + ".new");
    Files.writeString(whole, read(name + ".key") + read(name + ".crt"));
    // A node that starts at this moment must not find half a file.
    Files.move(whole, Path.of(keys(node)), StandardCopyOption.ATOMIC_MOVE);
    return serial;
  }

  /** The settings of a client that trusts this authority. */
  Map<String, String> trusting() {
    return Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", file("authority.crt"));
  }

  /** The settings with which a node shows its certificate. */
  Map<String, String> showing(int node) {
    return Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", keys(node));
  }

  private void make(String name, List<String> options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(NEW_CERTIFICATE.split(" ", -1)));
    command.addAll(List.of("-subj", "/CN=" + name));
    command.addAll(List.of("-keyout", file(name + ".key"), "-out", file(name + ".crt")));
    command.addAll(options);
    Commands.run(command);
  }

  private String keys(int node) {
    return file("node-" + node + ".pem");
  }

  private String read(String name) throws IOException {
    return Files.readString(directory.resolve(name));
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }
}
