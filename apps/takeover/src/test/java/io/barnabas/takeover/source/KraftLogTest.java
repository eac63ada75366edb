package io.barnabas.takeover.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.DelegationTokenRecord;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.metadata.RemoveDelegationTokenRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

/** Logs without a snapshot, so that deletions are still in them. */
class KraftLogTest {
  private static final Path FOLDER = Path.of("/kafka", KraftLog.FOLDER);
  private static final Path SEGMENT = FOLDER.resolve("0".repeat(20) + ".log");
  private static final Uuid ID = new Uuid(7, 7);
  private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;

  private final SimulatedDisk disk = new SimulatedDisk(1 << 20);
  private long offset;

  @Test
  void aRecreatedTopicHasOnlyItsOwnSettings() throws IOException {
    append(new TopicRecord().setName("t").setTopicId(ID));
    append(setting("retention.ms").setValue("1"));
    append(new RemoveTopicRecord().setTopicId(ID));
    append(new TopicRecord().setName("t").setTopicId(new Uuid(8, 8)));
    append(setting("segment.ms").setValue("2"));
    append(setting("flush.ms").setValue("3"));
    append(setting("flush.ms").setValue(null));

    assertThat(metadata().configs())
        .isEqualTo(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "t"), Map.of("segment.ms", "2")));
  }

  @Test
  void deletingAUserKeepsTheOtherUsers() throws IOException {
    for (String user : List.of("a", "b")) {
      append(new UserScramCredentialRecord().setName(user).setMechanism(MECHANISM.type()));
    }
    append(new RemoveUserScramCredentialRecord().setName("a").setMechanism(MECHANISM.type()));

    assertThat(metadata().security().credentials()).containsOnlyKeys(new ScramUser("b", MECHANISM));
  }

  @Test
  void deletedAclsQuotasAndTokensDoNotReturn() throws IOException {
    for (String name : List.of("deleted", "kept")) {
      append(acl(name).setId(name.equals("kept") ? Uuid.ONE_UUID : ID));
      append(quota(name).setValue(1));
      append(
          new DelegationTokenRecord().setTokenId(name).setOwner("User:a").setRequester("User:a"));
    }
    append(new RemoveAccessControlEntryRecord().setId(ID));
    append(quota("deleted").setRemove(true));
    append(new RemoveDelegationTokenRecord().setTokenId("deleted"));

    KafkaMetadata.Security security = metadata().security();

    assertThat(security.acls()).map(acl -> acl.pattern().name()).containsExactly("kept");
    assertThat(security.quotas().keySet())
        .map(of -> of.entries().get("user"))
        .containsExactly("kept");
    assertThat(security.tokens()).map(token -> token.tokenId()).containsExactly("kept");
  }

  @Test
  void onlyBadBytesAtTheEndAreATornWrite() throws IOException {
    for (int i = 0; i < 3; i++) {
      append(new NoOpRecord());
    }
    long batchBytes = disk.size(SEGMENT) / 3;
    for (int position = 0; position < 2 * batchBytes; position += (int) batchBytes) {
      // The length of one batch, and then of two in a row.
      disk.corrupt(SEGMENT, position + Long.BYTES, 1);
      assertThatThrownBy(new KraftLog(disk, FOLDER)::end).hasMessageEndingWith("corrupt at byte 0");
    }
    disk.corrupt(SEGMENT, Long.BYTES, 1);
    disk.corrupt(SEGMENT, 2 * batchBytes + Long.BYTES, 1);

    KraftLog torn = new KraftLog(disk, FOLDER);

    assertThat(torn.end().offset()).isEqualTo(1);
    assertThat(torn.tornBytes()).isEqualTo(2 * batchBytes);
  }

  private static ConfigRecord setting(String name) {
    return new ConfigRecord()
        .setResourceType(ConfigResource.Type.TOPIC.id())
        .setResourceName("t")
        .setName(name);
  }

  private static AccessControlEntryRecord acl(String topic) {
    return new AccessControlEntryRecord()
        .setResourceType(ResourceType.TOPIC.code())
        .setResourceName(topic)
        .setPatternType(PatternType.LITERAL.code())
        .setPrincipal("User:a")
        .setHost("*")
        .setOperation(AclOperation.READ.code())
        .setPermissionType(AclPermissionType.ALLOW.code());
  }

  private static ClientQuotaRecord quota(String user) {
    var entity = new ClientQuotaRecord.EntityData().setEntityType("user").setEntityName(user);
    return new ClientQuotaRecord().setEntity(List.of(entity)).setKey("producer_byte_rate");
  }

  private KafkaMetadata metadata() throws IOException {
    KraftLog log = new KraftLog(disk, FOLDER);
    return log.replay().metadata("cluster", log.end());
  }

  private void append(ApiMessage message) throws IOException {
    var record = new ApiMessageAndVersion(message, (short) 0);
    var cache = new ObjectSerializationCache();
    ByteBuffer value = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
    MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(value));
    disk.createDirectories(FOLDER);
    try (DiskFile file = disk.openForAppend(SEGMENT)) {
      file.append(
          MemoryRecords.withRecords(offset++, Compression.NONE, 1, new SimpleRecord(value.array()))
              .buffer());
    }
  }
}
