package io.barnabas.conformance;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Takes a picture of each page of the console in both themes, while a {@link Shop} uses a dev
 * cluster. It checks nothing, and runs only by hand:
 *
 * <pre>
 * mvn verify -Ptools -pl testing/conformance -am -Dtest=ConsoleScreenshots -Dscreenshots=DIRECTORY
 * </pre>
 *
 * {@code -Dscreenshots.seconds} is how long the shop runs first, so that the charts have lines.
 */
@EnabledIfSystemProperty(named = "screenshots", matches = ".+")
class ConsoleScreenshots {
  private static final int WIDTH = 1440;
  private static final int MIN_HEIGHT = 900;
  private static final List<String> HEALTHY_PAGES =
      List.of(
          "",
          "nodes/1",
          "topics",
          "topics/payments",
          "topics/orders/records",
          "topics/orders/clients",
          "topics/orders/settings",
          "groups",
          "groups/billing",
          "clients",
          "clients/checkout");

  @Test
  @Timeout(1800)
  void take() throws Exception {
    Path directory = Files.createDirectories(Path.of(System.getProperty("screenshots")));
    try (Browser browser = Browser.start();
        DevProcess cluster = DevProcess.start();
        Shop shop = new Shop(cluster.clients())) {
      Camera camera = new Camera(browser, cluster, directory);
      Thread.sleep(Duration.ofSeconds(Long.getLong("screenshots.seconds", 180)));
      for (String route : HEALTHY_PAGES) {
        camera.shoot(route, route.isEmpty() ? "cluster" : route.replace('/', '-'));
      }
      slowFollower(camera, cluster);

      shop.join("warehouse", "warehouse-2", "shipments", 500, 240_000);
      browser.open(cluster.page("groups/warehouse"));
      browser.awaitText("[aria-label=Partitions]", "warehouse-2");
      shop.join("warehouse", "warehouse-3", "shipments", 500, 1_000);
      browser.awaitText("Has not rejoined");
      camera.shoot("group-rebalancing");
      camera.shoot("events", "events");
      addUsers(cluster);
      for (String route : List.of("users", "acls", "quotas")) {
        camera.shoot(route, route);
      }
    }
  }

  private static void addUsers(DevProcess cluster) throws Exception {
    ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
    List<ClientQuotaAlteration.Op> rate =
        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10_485_760.0));
    try (Admin admin = cluster.clients().admin()) {
      for (String user : List.of("billing", "checkout")) {
        var credential = new UserScramCredentialUpsertion(user, scram, "a-secret");
        var quota = new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", user)), rate);
        admin.alterUserScramCredentials(List.of(credential)).all().get();
        admin.alterClientQuotas(List.of(quota)).all().get();
      }
    }
  }

  /** Node 3 is paused, and then fetches the orders more slowly than they arrive. */
  private static void slowFollower(Camera camera, DevProcess cluster) throws Exception {
    Browser browser = camera.browser();
    try (Admin admin = cluster.clients().admin()) {
      set(
          admin,
          ConfigResource.Type.TOPIC,
          "orders",
          "follower.replication.throttled.replicas",
          "*");
      set(admin, ConfigResource.Type.BROKER, "3", "follower.replication.throttled.rate", "20000");
    }
    browser.open(cluster.page("topics/orders"));
    browser.awaitText(".replicas", "Leader");
    browser.click("Pause node 3");
    browser.awaitText(".cause", "out of the ISR");
    Thread.sleep(Duration.ofSeconds(12));
    camera.shoot("topic-paused-node");
    camera.shoot("", "cluster-paused-node");
    camera.shoot("topics/orders/partitions/0", "partition");
    browser.open(cluster.page("topics/orders"));
    browser.click("Resume node 3");
    browser.awaitText(".cause", "throttles");
    Thread.sleep(Duration.ofSeconds(6));
    camera.shoot("topic-slow-follower");
  }

  private static void set(
      Admin admin, ConfigResource.Type type, String name, String key, String value)
      throws Exception {
    AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
        .all()
        .get();
  }

  private record Camera(Browser browser, DevProcess cluster, Path directory) {
    void shoot(String route, String name) throws Exception {
      browser.open(cluster.page(route));
      shoot(name);
    }

    /** The whole of the page that is open. */
    void shoot(String name) throws Exception {
      browser.awaitLoaded();
      browser.resize(WIDTH, MIN_HEIGHT);
      long height = (long) browser.script("return document.documentElement.scrollHeight");
      browser.resize(WIDTH, Math.toIntExact(height));
      for (String theme : List.of("light", "dark")) {
        browser.prefer(theme);
        browser.screenshot(directory.resolve("%s-%s.png".formatted(name, theme)));
      }
    }
  }
}
