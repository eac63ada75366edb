package io.barnabas.groups.reports;

import static io.barnabas.api.OperationAcl.BY_RESOURCE;

import io.barnabas.api.Operation;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.machine.GroupProgress;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.Query;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupEventsQuery;
import io.barnabas.reports.groups.GroupEventsReport;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupsQuery;
import io.barnabas.reports.groups.GroupsReport;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.reports.groups.LagTrend;
import io.barnabas.reports.groups.RecordTimesQuery;
import io.barnabas.reports.groups.SuspectsQuery;
import io.barnabas.reports.groups.SuspectsReport;
import io.barnabas.reports.groups.SuspectsReport.Suspect;
import io.barnabas.reports.json.Json;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Makes the reports about groups from the coordinator's replicated state. */
public final class GroupReporters {
  /**
   * The unit of the size limits for the lists in a report; each list may use a fraction or multiple
   * of it.
   */
  private static final int MAX_LIST_BYTES = Query.MAX_REPORT_BYTES / 4;

  private static final int MAX_SUMMARY_TOPICS = 5;

  private final World world;
  private final Coordinator<GroupsState, ?> coordinator;
  private final LagSampler lags;

  private GroupReporters(World world, Coordinator<GroupsState, ?> coordinator, LagSampler lags) {
    this.world = world;
    this.coordinator = coordinator;
    this.lags = lags;
  }

  public static List<Operation> of(
      World world, Coordinator<GroupsState, ?> coordinator, Replicas replicas, LagSampler lags) {
    GroupReporters reports = new GroupReporters(world, coordinator, lags);
    RecordTimes times = new RecordTimes(world, replicas);
    return List.of(
        Operation.of(
            GroupQuery.class,
            BY_RESOURCE,
            (query, call) -> reports.group(query.group(), call.access())),
        Operation.of(GroupsQuery.class, BY_RESOURCE, reports::groups),
        Operation.of(SuspectsQuery.class, BY_RESOURCE, reports::suspects),
        Operation.of(GroupEventsQuery.class, BY_RESOURCE, reports::events),
        Operation.async(
            RecordTimesQuery.class,
            BY_RESOURCE,
            (query, call) -> times.report(query, coordinator.image(), call.access())));
  }

  private static Predicate<String> describableFilter(Access access, ResourceType type) {
    return name -> access.allowsInListing(AclOperation.DESCRIBE, type, name);
  }

  private static void checkAccess(Access access, String group) {
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, group)) {
      throw new GroupAuthorizationException("The operation Describe on the group is not allowed");
    }
  }

  // --- one group

  private GroupReport group(String id, Access access) {
    checkAccess(access, id);
    Predicate<String> isVisible = describableFilter(access, ResourceType.TOPIC);
    GroupsState state = coordinator.read(id, all -> all);
    long nowMs = world.clock().wallTimeMillis();
    Optional<Group> group = state.group(id);
    List<String> allTopics =
        group.flatMap(Group::subscribedTopics).orElse(Set.of()).stream().filter(isVisible).toList();
    List<GroupReport.Member> allMembers = group.map(it -> members(it, nowMs)).orElse(List.of());
    List<GroupReport.Commit> allCommits = commits(state, id, isVisible);
    List<String> topics = Json.prefixThatFits(allTopics, MAX_LIST_BYTES / 2);
    List<GroupReport.Member> members = Json.prefixThatFits(allMembers, MAX_LIST_BYTES);
    List<GroupReport.Commit> commits = Json.prefixThatFits(allCommits, 2 * MAX_LIST_BYTES);
    Predicate<String> exists = coordinator.image().topicIds()::containsKey;
    return new GroupReport(
        nowMs,
        group.map(it -> OptionalInt.of(GroupProgress.generation(it))).orElse(OptionalInt.empty()),
        topics.stream().filter(exists).collect(Collectors.toSet()),
        topics.stream().filter(exists.negate()).collect(Collectors.toSet()),
        members,
        commits,
        samples(state, id, isVisible),
        state.histories().of(id).events().stream()
            .map(it -> it.withVisibleTopicsOnly(isVisible))
            .toList(),
        (allTopics.size() + allMembers.size() + allCommits.size())
            - (topics.size() + members.size() + commits.size()),
        lags.of(id).samples().stream().mapToLong(LagSample::timeMs).findFirst());
  }

  /**
   * Lists a group's members for its report. The time of each member's last heartbeat is derived
   * from the age of its session timer.
   */
  private List<GroupReport.Member> members(Group group, long nowMs) {
    List<GroupReport.Member> members = new ArrayList<>();
    for (String id : group.members().keySet()) {
      OptionalLong ageMs =
          coordinator.timerAgeMs(group.id(), new GroupTimer.Session(group.id(), id));
      members.add(
          new GroupReport.Member(
              id,
              ageMs.stream().map(age -> nowMs - age).findAny(),
              GroupProgress.actionAwaitedFrom(group, id)));
    }
    return members;
  }

  private List<GroupReport.Commit> commits(
      GroupsState state, String group, Predicate<String> isVisible) {
    Set<TopicPartition> partitions = new HashSet<>(state.pending().of(group));
    state
        .offsets()
        .of(group)
        .forEach((topic, all) ->
            all.keySet().forEach(n -> partitions.add(new TopicPartition(topic, n))));
    Map<TopicPartition, GroupReport.Backlog> backlogs = lags.of(group).backlogs();
    partitions.addAll(backlogs.keySet());
    List<GroupReport.Commit> commits = new ArrayList<>();
    for (TopicPartition id : partitions) {
      if (isVisible.test(id.topic())) {
        Optional<CommittedOffset> offset = state.offsets().find(group, id);

        commits.add(
            new GroupReport.Commit(
                id.topic(),
                id.partition(),
                offset.stream().mapToLong(CommittedOffset::committedMs).findAny(),
                Optional.ofNullable(backlogs.get(id)),
                state.pending().sinceMs(group, id)));
      }
    }
    return commits;
  }

  private List<LagSample> samples(GroupsState state, String group, Predicate<String> isVisible) {
    Set<String> topics = topicsWithOffsets(state, group);
    return !topics.isEmpty() && topics.stream().allMatch(isVisible)
        ? lags.of(group).samples()
        : List.of();
  }

  private static NavigableSet<String> topicsWithOffsets(GroupsState state, String group) {
    NavigableSet<String> topics = new TreeSet<>(state.offsets().of(group).keySet());
    state.group(group).stream().flatMap(Group::topicsWithPositions).forEach(topics::add);
    return topics;
  }

  private static NavigableSet<String> topics(GroupsState state, Group group) {
    NavigableSet<String> topics = topicsWithOffsets(state, group.id());
    group.subscribedTopics().ifPresent(topics::addAll);
    return topics;
  }

  // --- all groups

  private SuspectsReport suspects(SuspectsQuery query, Call call) {
    Access access = call.access();
    Predicate<String> isVisibleGroup = describableFilter(access, ResourceType.GROUP);
    Predicate<String> isVisibleTopic = describableFilter(access, ResourceType.TOPIC);
    String search = query.search().orElse("").toLowerCase(Locale.ROOT);
    long nowMs = world.clock().wallTimeMillis();
    List<Suspect> shown = new ArrayList<>();
    int hidden = 0;
    for (GroupsState state : coordinator.readAll(each -> each)) {
      for (Suspect each : suspects(state, search, nowMs)) {
        if (query.withUnused() || each.signs().getFirst() != SuspectsReport.Sign.UNUSED) {
          Set<String> topics = topics(state, state.group(each.group()).orElseThrow());
          if (!isVisibleGroup.test(each.group())) {
            hidden++;
          } else if (query
              .topic()
              .map(it -> isVisibleTopic.test(it) && topics.contains(it))
              .orElse(true)) {
            shown.add(topics.stream().allMatch(isVisibleTopic) ? each : each.hidingTopics());
          }
        }
      }
    }
    shown.sort(Suspect.WORST_FIRST);
    List<Suspect> fitting = Json.prefixThatFits(shown, 3 * MAX_LIST_BYTES);
    boolean seesCluster =
        describableFilter(access, ResourceType.CLUSTER).test(Resource.CLUSTER_NAME);
    return new SuspectsReport(
        nowMs,
        fitting,
        shown.size() - fitting.size(),
        seesCluster ? hidden : 0,
        leaderlessOffsetsPartitionCount());
  }

  private List<Suspect> suspects(GroupsState state, String search, long nowMs) {
    return state.ids().stream()
        .filter(id -> id.toLowerCase(Locale.ROOT).contains(search))
        .map(id -> state.group(id).orElseThrow())
        .filter(group -> !SuspectDetector.isFinishedGroup(state, group, lags.of(group.id()), nowMs))
        .map(group -> new SuspectDetector(state, group, lags.of(group.id()), nowMs))
        .flatMap(signs -> signs.suspect(coordinator.image()).stream())
        .toList();
  }

  private int leaderlessOffsetsPartitionCount() {
    return (int)
        coordinator.image().topicByName(Topic.GROUP_METADATA_TOPIC_NAME).stream()
            .flatMap(topic -> topic.partitions().values().stream())
            .filter(partition -> partition.leader() == PartitionImage.NO_LEADER)
            .count();
  }

  private GroupsReport groups(GroupsQuery query, Call call) {
    Access access = call.access();
    Predicate<String> isVisibleGroup = describableFilter(access, ResourceType.GROUP);
    Predicate<String> isVisibleTopic = describableFilter(access, ResourceType.TOPIC);
    String search = query.search().orElse("").toLowerCase(Locale.ROOT);
    List<GroupsReport.Summary> all = new ArrayList<>();
    for (GroupsState state : coordinator.readAll(each -> each)) {
      for (String id : state.ids()) {
        if (id.toLowerCase(Locale.ROOT).contains(search)
            && isVisibleGroup.test(id)
            && recentRebalances(state, id) >= query.minRecentRebalances()) {
          Group group = state.group(id).orElseThrow();
          NavigableSet<String> topics = topics(state, group);
          topics.removeIf(isVisibleTopic.negate());
          if (query.topic().map(topics::contains).orElse(true)) {
            all.add(summary(state, group, topics, samples(state, id, isVisibleTopic)));
          }
        }
      }
    }
    // A group that has not committed yet has no lag, and must not be the first to be left out.
    all.sort(
        Comparator.comparingLong(GroupsReport.Summary::sampledLag)
            .thenComparingInt(GroupsReport.Summary::members)
            .reversed());
    List<GroupsReport.Summary> fitting = Json.prefixThatFits(all, 3 * MAX_LIST_BYTES);
    return new GroupsReport(fitting, all.size() - fitting.size());
  }

  private GroupsReport.Summary summary(
      GroupsState state, Group group, NavigableSet<String> topics, List<LagSample> samples) {
    var history = state.histories().of(group.id());
    return new GroupsReport.Summary(
        group.id(),
        group.type(),
        group.stateText(),
        group.members().size(),
        topics.stream().limit(MAX_SUMMARY_TOPICS).toList(),
        samples.isEmpty() ? 0 : samples.getLast().lag(),
        LagTrend.of(samples),
        history
            .newestFirst()
            .filter(GroupEvent::startsRebalance)
            .mapToLong(GroupEvent::timeMs)
            .findFirst(),
        recentRebalances(state, group.id()));
  }

  private int recentRebalances(GroupsState state, String group) {
    long recentMs = world.clock().wallTimeMillis() - GroupsReport.RECENT_MS;
    return (int)
        state
            .histories()
            .of(group)
            .newestFirst()
            .takeWhile(event -> event.timeMs() >= recentMs)
            .filter(GroupEvent::startsRebalance)
            .count();
  }

  private GroupEventsReport events(GroupEventsQuery query, Call call) {
    Access access = call.access();
    query.group().ifPresent(group -> checkAccess(access, group));
    Predicate<String> isWanted =
        query
            .group()
            .map(Predicate::<String>isEqual)
            .orElse(describableFilter(access, ResourceType.GROUP));
    EventSelection selection = new EventSelection(query);
    for (GroupsState state : coordinator.readAll(each -> each)) {
      for (var each : state.histories().byGroup().entrySet()) {
        String id = each.getKey();
        if (isWanted.test(id)) {
          coordinator
              .partitionOf(id)
              .ifPresent(number -> selection.add(id, number, each.getValue()));
        }
      }
    }
    return selection.report(describableFilter(access, ResourceType.TOPIC));
  }
}
