package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.security.CreateAcls;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * The controller command that adds a source cluster's ACLs, and removes the copies of those that
 * the source no longer has. A copy is recognized by its ID, whose first half is a hash of the
 * mirror's name and source. Other ACLs are never removed.
 *
 * @param scope selects the resource patterns whose ACLs are still copied
 */
public record FollowAcls(
    String mirror, List<AclBinding> acls, Predicate<ResourcePattern> scope, Supplier<Uuid> newIds)
    implements Command<List<Note>> {
  public FollowAcls {
    acls = acls.stream().filter(acl -> scope.test(acl.pattern())).toList();
  }

  @Override
  public Decision<List<Note>> decide(ClusterImage image, long nowMs) {
    long mark = aclIdPrefix(image, mirror);
    List<Note> notes = new ArrayList<>();
    List<AclBinding> wanted = new ArrayList<>();
    for (AclBinding acl : acls) {
      MirrorRules.whyLeftOut(acl)
          .ifPresentOrElse(why -> notes.add(note(acl, why)), () -> wanted.add(acl));
    }
    var created =
        new CreateAcls(wanted, () -> new Uuid(mark, newIds.get().getLeastSignificantBits()))
            .decide(image, nowMs);
    for (int i = 0; i < wanted.size(); i++) {
      AclBinding acl = wanted.get(i);
      created.response().get(i).message().ifPresent(why -> notes.add(note(acl, why)));
    }
    List<MetadataRecord> records = new ArrayList<>(created.records());
    Set<AclBinding> kept = new HashSet<>(wanted);
    new TreeMap<>(image.security().acls())
        .forEach((id, acl) -> {
          if (id.getMostSignificantBits() == mark
              && scope.test(acl.pattern())
              && !kept.contains(acl)) {
            records.add(new MetadataRecord.AclRemoved(id));
          }
        });
    return new Decision<>(records, notes);
  }

  /**
   * Returns the records that give a mirror's copied ACLs new IDs, so that a later mirror of the
   * same name does not remove them.
   */
  static List<MetadataRecord> detachCopiedAcls(ClusterImage image, String mirror) {
    long mark = aclIdPrefix(image, mirror);
    List<MetadataRecord> records = new ArrayList<>();
    new TreeMap<>(image.security().acls())
        .forEach((id, acl) -> {
          if (id.getMostSignificantBits() == mark) {
            records.add(new MetadataRecord.AclRemoved(id));
            records.add(
                new MetadataRecord.AclAdded(new Uuid(~mark, id.getLeastSignificantBits()), acl));
          }
        });
    return records;
  }

  private static long aclIdPrefix(ClusterImage image, String mirror) {
    RecordOutput owner = new RecordOutput();
    owner.string(mirror);
    owner.string(image.mirrors().status(mirror).sourceClusterId().orElse(""));
    return owner.hash();
  }

  /** Tells the operator why an ACL of the source is not copied. */
  public static Note note(AclBinding acl, String why) {
    String subject =
        "%s %s %s on %s %s"
            .formatted(
                acl.entry().permissionType(),
                acl.entry().principal(),
                acl.entry().operation(),
                acl.pattern().resourceType(),
                acl.pattern().name());
    return new Note(MirrorStatus.Kind.ACL, subject, why);
  }
}
