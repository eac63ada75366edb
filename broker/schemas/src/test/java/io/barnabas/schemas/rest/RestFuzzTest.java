package io.barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Access;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.UnsupportedRecord;
import io.barnabas.schemas.state.VersionKey;
import io.barnabas.world.heap.HeapLease;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Random requests and records, whole and damaged, against the endpoints and the replay alone. */
class RestFuzzTest {
  private static final int STEPS = 250;
  private static final ServiceState SERVICE = new ServiceState("cluster", true, true);
  private static final String DAMAGE = "\"\\{}[]:,/%?&=-+09eé\0\ud800";

  private static final List<String> SCHEMAS =
      List.of(
          "'schema':'\\'int\\''",
          "'schema':'{\\'type\\':\\'long\\'}','metadata':{'tags':{'a':[1.5,null]}}",
          "'schema':'{\\'type\\':\\'fixed\\',\\'name\\':\\'F\\',\\'size\\':$N}',"
              + "'id':$N,'version':$N",
          "'schema':'{\\'type\\':\\'fixed\\',\\'name\\':\\'F\\',\\'size\\':$N}'",
          "'metadata':{'properties':{'major':$N,'confluent:version':$N}}",
          "'schema':'\\'int\\'','ruleSet':{'domainRules':[{'name':'r$N','type':'CEL'}]}",
          "'schema':'[\\'null\\',\\'F\\']',"
              + "'references':[{'name':'F','subject':'$S','version':$N}]");

  /** The method, the path and the body. */
  private static final List<String> REQUESTS =
      List.of(
          "POST /subjects/$S/versions?normalize=$B {$X}",
          "POST /subjects/$S/versions {$X}",
          "POST /subjects/$S/versions {$X}",
          "POST /subjects/$S?deleted=$B {$X}",
          "POST /compatibility/subjects/$S/versions/$N?verbose=$B {$X}",
          "DELETE /subjects/$S?permanent=$B ",
          "DELETE /subjects/$S/versions/$N?permanent=$B ",
          "DELETE /config/$S ",
          "DELETE /mode/$S ",
          "PUT /config/$S {'compatibility':'NONE','normalize':$B}",
          "PUT /config/$S {'alias':'$S'}",
          "PUT /config/$S {'alias':null,'compatibilityGroup':'major','validateFields':$B}",
          "PUT /config/$S {'overrideRuleSet':{'domainRules':[{'name':'r$N','type':'CEL'}]}}",
          "PUT /contexts/c/config {'defaultMetadata':{'tags':{'a':['t$N']}}}",
          "DELETE /contexts/c ",
          "GET /subjects/$S/metadata?key=major&value=$N ",
          "GET /schemas/ids/$N?subject=$S&format=resolved ",
          "PUT /mode/$S?force=$B {'mode':'IMPORT'}",
          "GET /schemas?deleted=$B&latestOnly=$B&offset=$N&limit=$N ",
          "GET /schemas/ids/$N/versions ",
          "GET /schemas/guids/$N-$N-$N-$N-$N ",
          "GET /subjects/$S/versions/$N/referencedby ");

  private static String filled(String template, Random random) {
    return Pattern.compile("\\$.")
        .matcher(template.replace("$X", SCHEMAS.get(random.nextInt(SCHEMAS.size()))))
        .replaceAll(found ->
            switch (found.group()) {
              case "$S" -> (random.nextInt(3) == 0 ? ":.c:s" : "s") + random.nextInt(3);
              case "$N" -> "" + (1 + random.nextInt(3));
              default -> "" + random.nextBoolean();
            })
        .replace('\'', '"');
  }

  private static String damaged(String text, Random random) {
    int from = random.nextInt(text.length() + 1);
    int to = Math.min(text.length(), from + random.nextInt(3));
    return text.substring(0, from)
        + DAMAGE.charAt(random.nextInt(DAMAGE.length()))
        + text.substring(to);
  }

  /** Any other exception than a refusal fails the test. */
  private static List<SchemaRecord> step(Registry registry, NormalForms forms, Random random) {
    String[] parts = filled(REQUESTS.get(random.nextInt(REQUESTS.size())), random).split(" ", 3);
    if (random.nextInt(4) == 0) {
      int part = 1 + random.nextInt(2);
      parts[part] = damaged(parts[part], random);
    }
    try {
      Target target =
          Routes.followingAlias(
              Routes.find(
                  new RestRequest(
                      new SchemaRequest(parts[0], parts[1], parts[2]), random.nextBoolean())),
              registry);
      SchemaParser parser = new SchemaParser(registry.index(), forms, HeapLease.unlimited(), true);
      return target
          .endpoint()
          .apply(new RestCall(target, registry, SERVICE, new SubjectAcls(Access.UNLIMITED), parser))
          .records();
    } catch (RestException refusal) {
      assertThat(JsonObject.parse(refusal.response().body()).string("message").orElseThrow())
          .isNotBlank();
      return List.of();
    }
  }

  private static List<SchemaRecord> history(Random random) {
    List<SchemaRecord> log = new ArrayList<>();
    NormalForms forms = new NormalForms();
    Registry registry = Registry.EMPTY;
    for (int i = 0; i < STEPS; i++) {
      List<SchemaRecord> records = step(registry, forms, random);
      Registry after = replayed(registry, records);
      for (Identified before : registry.index().ids().values()) {
        after
            .index()
            .byId(before.id())
            .ifPresent(now -> assertThat(now.content()).isEqualTo(before.content()));
      }
      log.addAll(records);
      registry = after;
    }
    return log;
  }

  private static Registry replayed(Registry start, List<SchemaRecord> records) {
    Registry registry = start;
    for (SchemaRecord each : records) {
      registry =
          registry.replay(
              new SchemaRecord(
                  throughBytes(each.key()), each.value().map(RestFuzzTest::throughBytes)),
              0);
    }
    return registry;
  }

  private static String throughBytes(String text) {
    assertThat(new String(text.getBytes(UTF_8), UTF_8)).isEqualTo(text);
    return text;
  }

  /** Keeps the last record of each key below a point, unless that is a tombstone. */
  private static List<SchemaRecord> compacted(List<SchemaRecord> log, int point) {
    LinkedHashMap<String, SchemaRecord> last = new LinkedHashMap<>();
    log.subList(0, point).forEach(each -> last.putLast(each.key(), each));
    return Stream.concat(
            last.values().stream().filter(each -> each.value().isPresent()),
            log.stream().skip(point))
        .toList();
  }

  @Test
  void requestsAreServedOrRefusedAndCompactionChangesNoState() {
    for (long seed : Seeds.atLeast(20)) {
      Random random = new Random(seed);
      List<SchemaRecord> log = history(random);
      Registry whole = replayed(Registry.EMPTY, log);
      Registry rest = replayed(Registry.EMPTY, compacted(log, random.nextInt(log.size() + 1)));
      assertThat(whole.highestId()).as(Seeds.replayOptions(seed)).isPositive();
      assertThat(List.of(rest.index(), rest.configs(), rest.modes(), rest.contexts()))
          .as(Seeds.replayOptions(seed))
          .isEqualTo(List.of(whole.index(), whole.configs(), whole.modes(), whole.contexts()));
      assertThat(whole.unsupported().listed()).as(Seeds.replayOptions(seed)).isEmpty();
    }
  }

  @Test
  void damagedRecordsAreReplayedOrSkippedAndTheirHeapIsGivenBack() {
    for (long seed : Seeds.atLeast(20)) {
      Random random = new Random(seed);
      Registry registry = Registry.EMPTY;
      for (SchemaRecord each : history(random)) {
        SchemaRecord record =
            random.nextInt(3) == 0
                ? new SchemaRecord(damaged(each.key(), random), each.value())
                : new SchemaRecord(each.key(), each.value().map(text -> damaged(text, random)));
        registry = registry.replay(record, 0);
      }
      for (VersionKey key : registry.index().versions().keySet()) {
        registry = registry.replay(SchemaRecord.tombstone(key), 0);
      }
      for (UnsupportedRecord each : registry.unsupported().listed().values()) {
        registry = registry.replay(SchemaRecord.tombstone(each.key()), 0);
      }
      assertThat(registry.unsupported())
          .as(Seeds.replayOptions(seed))
          .isEqualTo(Registry.EMPTY.unsupported());
      assertThat(registry.index()).as(Seeds.replayOptions(seed)).isEqualTo(Registry.EMPTY.index());
    }
  }
}
