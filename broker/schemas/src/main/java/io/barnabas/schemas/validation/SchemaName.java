package io.barnabas.schemas.validation;

import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaIndex;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import java.util.List;
import java.util.UUID;

/** The schema ID or GUID by which a produced record identifies its schema. */
sealed interface SchemaName {
  /** The schemas that this can mean, in all contexts. */
  List<Identified> schemasIn(SchemaIndex index);

  /**
   * Returns whether this schema is valid for a topic with the given subject. Subjects of other
   * contexts count only while the default context has neither the subject nor an alias; otherwise a
   * producer could evade its compatibility level.
   */
  default boolean belongsToSubject(String subject, Registry registry) {
    List<Identified> schemas = schemasIn(registry.index());
    if (anyIsOf(subject, schemas)) {
      return true;
    }
    String target = registry.followingAlias(subject);
    return target.equals(subject)
        ? !registry.index().hasSubject(subject)
            && schemas.stream().anyMatch(it -> it.isUsedBySubjectNamed(subject))
        : anyIsOf(target, schemas);
  }

  private static boolean anyIsOf(String subject, List<Identified> schemas) {
    return schemas.stream().anyMatch(each -> each.versionIn(subject).isPresent());
  }

  record Id(int id) implements SchemaName {
    @Override
    public List<Identified> schemasIn(SchemaIndex index) {
      return index.byNumber(id).toList();
    }

    @Override
    public String toString() {
      return "ID " + id;
    }
  }

  record Guid(UUID guid) implements SchemaName {
    @Override
    public List<Identified> schemasIn(SchemaIndex index) {
      return index.byGuid(guid);
    }

    @Override
    public String toString() {
      return "GUID " + guid;
    }
  }
}
