package io.barnabas.metadata.security;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * The command that sets and removes the quotas of users, client IDs and IP addresses. Each entity
 * is decided separately, and its quotas are changed atomically.
 *
 * <p>If a request alters one entity twice, Kafka applies the first alteration but responds that it
 * was refused; this command applies neither. Host names are not resolved.
 */
public record AlterClientQuotas(List<Alteration> alterations, boolean validateOnly)
    implements Command<List<AlterClientQuotas.EntityResult>> {
  public AlterClientQuotas {
    alterations = List.copyOf(alterations);
  }

  /**
   * Decides the quota changes, and responds with one result for each entity, in the order in which
   * the request first names it.
   */
  @Override
  public Decision<List<EntityResult>> decide(ClusterImage image, long nowMs) {
    Map<ClientQuotaEntity, List<Alteration>> byEntity = new LinkedHashMap<>();
    alterations.forEach(
        one -> byEntity.computeIfAbsent(one.entity(), e -> new ArrayList<>()).add(one));
    List<MetadataRecord> records = new ArrayList<>();
    List<EntityResult> results = new ArrayList<>();
    byEntity.forEach((entity, several) -> {
      try {
        records.addAll(alter(image, entity, several));
        results.add(new EntityResult(entity, Errors.NONE, Optional.empty()));
      } catch (ApiException e) {
        results.add(
            new EntityResult(
                entity, Errors.forException(e), Optional.ofNullable(ErrorMessages.messageOf(e))));
      }
    });
    return new Decision<>(validateOnly ? List.of() : records, results);
  }

  private static List<MetadataRecord> alter(
      ClusterImage image, ClientQuotaEntity entity, List<Alteration> several) {
    List<Op> ops = several.getFirst().ops();
    if (several.size() > 1 || ops.stream().map(Op::key).distinct().count() < ops.size()) {
      throw new InvalidRequestException("Ignoring duplicate entity " + entity);
    }
    ClientQuotas.Keys keys = ClientQuotas.keysFor(entity);
    Map<String, Double> before =
        Optional.<Map<String, Double>>ofNullable(image.security().quotas().get(entity))
            .orElse(Map.of());
    List<MetadataRecord> records = new ArrayList<>();
    for (Op op : ops) {
      op.value().ifPresent(value -> keys.validate(op.key(), value));
      Optional<Double> old = Optional.ofNullable(before.get(op.key()));
      if (!old.equals(op.value())) {
        records.add(new MetadataRecord.QuotaChanged(entity, op.key(), op.value()));
      }
    }
    return records;
  }

  public record Alteration(ClientQuotaEntity entity, List<Op> ops) {
    public Alteration {
      ops = List.copyOf(ops);
    }
  }

  /**
   * The change of one quota.
   *
   * @param value the new value; empty removes the quota
   */
  public record Op(String key, Optional<Double> value) {}

  /**
   * The result of altering one entity's quotas.
   *
   * @param message why the alteration was refused; empty on success
   */
  public record EntityResult(ClientQuotaEntity entity, Errors error, Optional<String> message) {}
}
