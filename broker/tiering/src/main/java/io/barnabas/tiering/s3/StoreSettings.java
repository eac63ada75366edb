package io.barnabas.tiering.s3;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import io.barnabas.world.FolderStore;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.World;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/** The settings of the object store, and of the traffic to and from it. */
public final class StoreSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  public static final Setting<Boolean> ENABLED =
      DECLARE
          .ofBoolean("remote.log.storage.system.enable", false)
          .doc(HIGH, "Whether topics may use tiered storage. Set it on all nodes, with a bucket.");

  private static final Setting<String> BUCKET =
      DECLARE
          .ofString("remote.storage.s3.bucket", "", matching("[\\w.-]+", "a bucket's name"))
          .doc(HIGH, "The S3 bucket of tiered storage. It must exist.");

  private static final Setting<String> PREFIX =
      DECLARE
          .ofString(
              "remote.storage.s3.prefix",
              "",
              matching("(\\w[\\w.-]*+/?)++", "a path such as kafka/production"))
          .doc("The folder in the bucket that holds all objects.");

  private static final Setting<String> ENDPOINT =
      DECLARE
          .ofString(
              "remote.storage.s3.endpoint",
              "",
              matching("https?://[^@/?#]+/?", "a URL such as https://HOST:PORT"))
          .doc("The address of an S3-compatible store. Empty means AWS.");

  private static final Setting<Boolean> PATH_STYLE =
      DECLARE
          .ofBoolean("remote.storage.s3.path.style", true)
          .doc(
              "Whether requests to the endpoint name the bucket in the path. If false, they"
                  + " name it in the host, as in BUCKET.HOST.");

  private static final Setting<String> REGION =
      DECLARE
          .ofString("remote.storage.s3.region", "", matching("[A-Za-z0-9-]+", "a region's name"))
          .doc("The bucket's region. Required for AWS; with an endpoint, empty means us-east-1.");

  private static final Setting<String> CREDENTIALS =
      DECLARE
          .ofString(
              "remote.storage.s3.credentials",
              "",
              matching(
                  "environment|profile|web-identity|container|instance",
                  "environment, profile, web-identity, container or instance"))
          .doc(HIGH, "The source of the bucket's credentials. No other source is tried.");

  private static final Setting<String> DIRECTORY =
      DECLARE
          .ofString("remote.storage.directory", "")
          .doc("A directory in place of a bucket, for trials. All nodes must share it.");

  public static final Setting<Long> CACHE_BYTES =
      DECLARE
          .ofLong("remote.storage.cache.bytes", 128 << 20, atLeast(16 << 20))
          .doc("The memory for downloaded records. It counts toward -XX:MaxDirectMemorySize.");

  public static final Setting<Integer> READER_THREADS =
      DECLARE
          .ofInt("remote.log.reader.threads", 10, atLeast(1))
          .live()
          .doc("How many downloads of records from the object store run at once.");

  public static final Setting<Long> SEARCH_TIMEOUT_MS =
      DECLARE
          .ofLong("remote.list.offsets.request.timeout.ms", 30_000, atLeast(1))
          .live()
          .doc("How long a search by timestamp may take in tiered storage.");

  public static final Setting<Long> COPY_BYTES_PER_SECOND =
      DECLARE
          .ofLong("remote.log.manager.copy.max.bytes.per.second", Long.MAX_VALUE, atLeast(1))
          .live()
          .doc("The average rate at which a node may upload segments.");

  public static final Setting<Long> FETCH_BYTES_PER_SECOND =
      DECLARE
          .ofLong("remote.log.manager.fetch.max.bytes.per.second", Long.MAX_VALUE, atLeast(1))
          .live()
          .doc("The average rate at which a node may download records from the object store.");

  static {
    topicDefault("local.retention.ms", -2, -2);
    topicDefault("local.retention.bytes", -2, -2);
    topicDefault("remote.copy.lag.ms", 0, -1);
    topicDefault("remote.copy.lag.bytes", -1, -1);
  }

  /** The declarations of all the object store's settings, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build(StoreSettings::check);

  private StoreSettings() {}

  /** The store of a node with tiered storage. Sends no request. The caller closes it. */
  public static ObjectStore open(World world, NodeSettings settings) {
    return settings.get(BUCKET).isEmpty()
        ? new FolderStore(world, Path.of(settings.get(DIRECTORY)).toAbsolutePath())
        : world.objectStore(() -> S3Store.open(world, settings.part(S3Options.class)));
  }

  /** Returns the store's location for messages: an s3:// URL or a directory. */
  public static String describe(NodeSettings settings) {
    return settings.get(BUCKET).isEmpty()
        ? settings.get(DIRECTORY)
        : "s3://" + settings.get(BUCKET) + "/" + settings.get(PREFIX);
  }

  private static void topicDefault(String name, long byDefault, long least) {
    DECLARE
        .ofLong("log." + name, byDefault, atLeast(least))
        .defaultOfTopics(name)
        .doc("The default of " + name + " for tiered topics.");
  }

  private static Validator matching(String pattern, String form) {
    return Declarations.like(
        form,
        (name, value) -> {
          if (!value.isEmpty() && !value.matches(pattern)) {
            // The value is not shown, because it may be a secret in the wrong place.
            throw new ConfigException(name + " must be " + form);
          }
        });
  }

  private static void check(SettingsReader reader) throws SettingsException {
    reader.requireValid(ENABLED, BUCKET, PREFIX, ENDPOINT, PATH_STYLE, REGION, CREDENTIALS);
    Values values = reader.values();
    if (!values.get(ENABLED)) {
      return;
    }
    if (values.text(BUCKET).isPresent() == values.text(DIRECTORY).isPresent()) {
      throw new SettingsException(
          "%s needs either %s or %s. Storage plug-ins are not loaded."
              .formatted(ENABLED, BUCKET, DIRECTORY));
    }
    if (values.text(BUCKET).isPresent()) {
      reader.keep(options(values));
    }
  }

  private static S3Options options(Values values) throws SettingsException {
    if (values.get(BUCKET).matches(".*--xa?-s3")) {
      throw new SettingsException(
          ("%s names a directory bucket, which cannot list its objects in order. Use a"
                  + " general purpose bucket.")
              .formatted(BUCKET));
    }
    if (values.text(CREDENTIALS).isEmpty()) {
      throw new SettingsException(
          "%s needs %s, such as environment or web-identity.".formatted(BUCKET, CREDENTIALS));
    }
    if (values.text(REGION).isEmpty() && values.text(ENDPOINT).isEmpty()) {
      throw new SettingsException("%s needs %s or %s.".formatted(BUCKET, REGION, ENDPOINT));
    }
    return new S3Options(
        values.get(BUCKET),
        values.text(PREFIX).map(path -> path.endsWith("/") ? path : path + "/").orElse(""),
        endpoint(values.get(ENDPOINT)),
        values.get(PATH_STYLE),
        values.text(REGION).orElse("us-east-1"),
        values.get(CREDENTIALS));
  }

  private static Optional<URI> endpoint(String url) throws SettingsException {
    try {
      return url.isEmpty() ? Optional.empty() : Optional.of(new URI(url).parseServerAuthority());
    } catch (URISyntaxException e) {
      throw new SettingsException("%s is invalid: %s.".formatted(ENDPOINT, e.getReason()));
    }
  }
}
