package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorsImage.MirroredGroup;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.metadata.settings.GroupSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * The controller command that copies the settings of a source cluster's groups. A value that was
 * set in this cluster stays, and so do all settings of a group that is used in this cluster, which
 * may belong to another application. Returns a note for each group whose settings then differ from
 * the source's.
 *
 * @param groups the settings that each group has of its own at the source
 * @param usedHere the groups that have had members in this cluster, and its share groups
 */
public record FollowGroupSettings(
    String mirror,
    Map<String, Map<String, String>> groups,
    Set<String> usedHere,
    GroupBounds bounds)
    implements Command<List<Note>> {
  /** The prefix of each note about a group whose settings differ from the source's. */
  public static final String NOT_COPIED = "Its settings are not all copied";

  @Override
  public Decision<List<Note>> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    List<Note> notes = new ArrayList<>();
    groups.forEach((group, there) ->
        copyGroupSettings(image, group, there, records)
            .ifPresent(why -> notes.add(new Note(Kind.GROUP, group, NOT_COPIED + ". " + why))));
    return new Decision<>(records, notes);
  }

  /**
   * Adds the records that copy one group's settings from the source. Returns the reason if some
   * settings still differ afterwards.
   */
  private Optional<String> copyGroupSettings(
      ClusterImage image, String group, Map<String, String> there, List<MetadataRecord> records) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    MirroredGroup remembered = image.mirrors().group(mirror, group);
    Map<String, String> here = image.configsOf(resource);
    Set<String> differing = new TreeSet<>(there.keySet());
    differing.addAll(remembered.settings().keySet());
    differing.removeIf(name -> Objects.equals(here.get(name), there.get(name)));
    if (usedHere.contains(group) && !differing.isEmpty()) {
      return Optional.of("It is used in this cluster. Change these here: " + list(differing));
    }
    Set<String> setHere = new TreeSet<>(differing);
    setHere.removeIf(name ->
        !here.containsKey(name) || Objects.equals(here.get(name), remembered.settings().get(name)));
    differing.removeAll(setHere);
    Map<String, String> wanted = withValuesFrom(here, differing, there);
    Optional<String> refusal = differing.isEmpty() ? Optional.empty() : validationError(wanted);
    Map<String, String> after =
        refusal.isEmpty() ? wanted : applyValidValues(here, differing, there);
    for (String name : differing) {
      if (!Objects.equals(here.get(name), after.get(name))) {
        records.add(
            new MetadataRecord.ConfigChanged(resource, name, Optional.ofNullable(after.get(name))));
      }
    }
    Map<String, String> copied = new TreeMap<>(after);
    copied
        .entrySet()
        .removeIf(each ->
            !each.getValue().equals(there.get(each.getKey()))
                && !each.getValue().equals(remembered.settings().get(each.getKey())));
    if (ReleaseLevels.hasMirrorMemory(image) && !copied.equals(remembered.settings())) {
      records.add(MirrorChange.of(mirror, group, remembered.withSettings(copied)).record());
    }
    setHere.retainAll(there.keySet());
    return refusal.or(() ->
        Optional.of("This cluster has its own " + list(setHere)).filter(_ -> !setHere.isEmpty()));
  }

  private static String list(Set<String> names) {
    return String.join(", ", names) + ".";
  }

  /**
   * Returns the local settings with as many of the source's values as possible. Each value is
   * applied only if it is valid together with those applied before it.
   */
  private Map<String, String> applyValidValues(
      Map<String, String> here, Set<String> names, Map<String, String> there) {
    Map<String, String> taken = here;
    for (String name : names) {
      Map<String, String> next = withValuesFrom(taken, Set.of(name), there);
      if (validationError(next).isEmpty()) {
        taken = next;
      }
    }
    return taken;
  }

  private static Map<String, String> withValuesFrom(
      Map<String, String> settings, Set<String> names, Map<String, String> from) {
    Map<String, String> changed = new TreeMap<>(settings);
    names.forEach(name -> changed.compute(name, (_, _) -> from.get(name)));
    return changed;
  }

  private Optional<String> validationError(Map<String, String> settings) {
    try {
      GroupSettings.validate(settings, bounds);
      return Optional.empty();
    } catch (InvalidConfigurationException e) {
      return Optional.of("This cluster refuses a value: " + e.getMessage());
    }
  }

  @Override
  public String toString() {
    return "FollowGroupSettings[mirror=" + mirror + "]";
  }
}
