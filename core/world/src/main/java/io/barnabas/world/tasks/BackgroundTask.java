package io.barnabas.world.tasks;

/**
 * Work that a node does without a request, and that can fail while the node keeps running. No
 * client sees such a failure, so the task must report it to its {@link TaskStatus}. Each module
 * declares its tasks as constants, and the server's catalog lists them.
 *
 * <p>Work for one partition is reported with that partition instead: fetching from its leader or
 * from a mirror's source, its uploads, and its dead letters.
 *
 * @param name the task's name in JSON and in metrics; it must never change
 * @param duty what the task does, as the rest of a sentence that begins with "The task"
 * @param subjectsAreGroups whether failures are reported by group ID, so that only clients that may
 *     describe the group may see them
 * @param consequence the effect while the task fails, in whole sentences
 * @param remedy what an operator should do about a failure, as a sentence
 */
public record BackgroundTask(
    String name,
    String duty,
    Retries retries,
    boolean subjectsAreGroups,
    String consequence,
    String remedy) {
  public static final String DISK_REMEDY =
      "Free disk space, or raise the process's limit of open files.";
  public static final String LOG_REMEDY = "See the node's log output.";
  public static final String QUORUM_REMEDY =
      "Check the controllers and their disks with 'barnabas cluster status'.";
  public static final String DEFECT_REMEDY =
      "This is a defect: please report it, with the node's log output.";

  /** Begins the declaration of a task with its name, its retry pattern and what it does. */
  public static Builder named(String name, Retries retries, String duty) {
    return new Builder(name, duty, retries, false);
  }

  /** An unfinished declaration of a background task. Describing its failure completes it. */
  public record Builder(String name, String duty, Retries retries, boolean subjectsAreGroups) {
    public Builder reportsFailuresByGroup() {
      return new Builder(name, duty, retries, true);
    }

    /** Completes the task with the effect of its failure, and with the advice for the operator. */
    public BackgroundTask whileFailing(String consequence, String remedy) {
      return new BackgroundTask(name, duty, retries, subjectsAreGroups, consequence, remedy);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
