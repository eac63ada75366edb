package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.security.AlterClientQuotas;
import io.barnabas.metadata.security.AlterClientQuotas.Alteration;
import io.barnabas.metadata.security.AlterClientQuotas.Op;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * The controller command that copies a source cluster's client quotas. An entity whose quotas were
 * set or changed in this cluster keeps them.
 */
public record FollowQuotas(String mirror, Map<ClientQuotaEntity, Map<String, Double>> quotas)
    implements Command<List<Note>> {
  @Override
  public Decision<List<Note>> decide(ClusterImage image, long nowMs) {
    MirrorStatus status = image.mirrors().status(mirror);
    Set<Long> copied = new HashSet<>(status.copiedQuotas());
    List<Note> notes = new ArrayList<>();
    List<Alteration> alterations = new ArrayList<>();
    for (ClientQuotaEntity entity : entities(image)) {
      Map<String, Double> here = quotasOf(image, entity);
      Map<String, Double> there = quotas.getOrDefault(entity, Map.of());
      if (here.isEmpty() || copied.contains(hash(entity, here))) {
        alterations.add(
            new Alteration(
                entity,
                Stream.concat(here.keySet().stream(), there.keySet().stream())
                    .distinct()
                    .sorted()
                    .map(key -> new Op(key, Optional.ofNullable(there.get(key))))
                    .toList()));
      } else if (!there.isEmpty() && !there.equals(here)) {
        notes.add(note(entity, "This cluster has quotas of its own for it."));
      }
    }
    var altered = new AlterClientQuotas(alterations, false).decide(image, nowMs);
    altered
        .response()
        .forEach(each -> each.message().ifPresent(why -> notes.add(note(each.entity(), why))));
    List<MetadataRecord> records = new ArrayList<>(altered.records());
    ClusterImage after = image.apply(records);
    List<Long> hashes =
        alterations.stream()
            .map(Alteration::entity)
            .filter(after.security().quotas()::containsKey)
            .map(entity -> hash(entity, quotasOf(after, entity)))
            .toList();
    if (!hashes.equals(status.copiedQuotas())) {
      records.add(MirrorChange.of(mirror, status.withCopiedQuotas(hashes)).record());
    }
    return new Decision<>(records, notes);
  }

  private List<ClientQuotaEntity> entities(ClusterImage image) {
    return Stream.concat(quotas.keySet().stream(), image.security().quotas().keySet().stream())
        .distinct()
        .sorted(Comparator.comparingLong(entity -> hash(entity, Map.of())))
        .toList();
  }

  private static Map<String, Double> quotasOf(ClusterImage image, ClientQuotaEntity entity) {
    Map<String, Double> found = image.security().quotas().get(entity);
    return found == null ? Map.of() : found;
  }

  private static long hash(ClientQuotaEntity entity, Map<String, Double> values) {
    RecordOutput out = new RecordOutput();
    out.map(
        new TreeMap<>(entity.entries()),
        RecordOutput::string,
        (each, name) -> each.optional(Optional.ofNullable(name), RecordOutput::string));
    out.map(
        new TreeMap<>(values),
        RecordOutput::string,
        (each, value) -> each.int64(Double.doubleToLongBits(value)));
    return out.hash();
  }

  private static Note note(ClientQuotaEntity entity, String why) {
    List<String> parts = new ArrayList<>();
    new TreeMap<>(entity.entries())
        .forEach((type, name) -> parts.add(name == null ? "default " + type : type + " " + name));
    return new Note(MirrorStatus.Kind.QUOTA, String.join(", ", parts), why);
  }
}
