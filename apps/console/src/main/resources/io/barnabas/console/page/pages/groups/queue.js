// The parts of a group's page that only a share group has.
import { Badge, Notice, PartitionLink, Section, Stats, Table, TopicLink, format, href, html } from '../../kit.js';

const nameOf = ({ topic, partition }) => `${topic}-${partition}`;
const some = (count, words) => Number(count) > 0 && `${format.number(count)} ${words}`;
const numbers = (key, title, write = format.number) => ({
  key,
  title,
  numeric: true,
  sort: true,
  cell: (row) => write(row[key] ?? null),
});

export function QueueSummary({ group: { queue, lag, lagMs, members } }) {
  const pending = some(queue.pendingDeadLetters, 'not written yet');
  const topic = queue.deadLetterTopic && html`<${TopicLink} topic=${queue.deadLetterTopic} />`;
  return html`${!queue.complete && html`<${Notice} tone="warn">The numbers of some partitions are missing.<//>`}
    <${Stats}
      items=${[
        { label: 'Waiting', value: format.number(queue.waiting), note: some(queue.backingOff, 'in a back-off') },
        { label: 'In flight', value: format.number(queue.inFlight) },
        { label: 'Oldest record', value: format.duration(Number(lag) > 0 ? lagMs : null) },
        {
          label: 'Dead letters',
          value: format.number(queue.waitingDeadLetters),
          tone: pending ? 'warn' : undefined,
          note: pending ? `and ${pending}` : topic && html`to redrive, in ${topic}`,
        },
        { label: 'Members', value: members.length },
      ]}
    />`;
}

function oldestOf({ topic, partition, oldestOffset }) {
  const text = format.number(oldestOffset);
  if (oldestOffset === null) return text;
  return html`<a href=${href(['topics', topic, 'records'], { partition: String(partition), from: oldestOffset, order: 'oldest' })}>${text}</a>`;
}

const COLUMNS = [
  {
    key: 'partition',
    title: 'Partition',
    sort: nameOf,
    cell: ({ topic, partition }) => html`<${PartitionLink} topic=${topic} partition=${partition} />`,
  },
  numbers('waiting', 'Waiting'),
  {
    ...numbers('inFlight', 'In flight'),
    cell: ({ full, inFlight = null }) => html`${full && html`<${Badge} tone="warn">Full<//> `}${format.number(inFlight)}`,
  },
  numbers('redelivered', 'Redelivered'),
  numbers('deadLetters', 'Dead letters written'),
  { ...numbers('oldestOffset', 'Oldest offset'), cell: oldestOf },
  numbers('oldestAgeMs', 'Age', format.duration),
];

export function QueuePartitions({ group: { queue } }) {
  return html`<${Section} title="Partitions" note="Redeliveries and dead letters count since the leader loaded the partition.">
    <${Table}
      id="partitions"
      label="Partitions"
      rows=${queue.partitions.map((each) => ({ ...each.loaded, ...each }))}
      rowKey=${nameOf}
      columns=${COLUMNS}
      pageSize=${25}
      empty="The group has no partitions yet."
    />
  <//>`;
}
