import {
  Ago,
  Badge,
  Chart,
  ClientLink,
  Empty,
  Explain,
  Icon,
  Loaded,
  MissingNodes,
  Name,
  NodeLink,
  Page,
  PartitionLink,
  Section,
  Stats,
  Status,
  Table,
  format,
  href,
  html,
  useApi,
} from '../../kit.js';
import { GroupState } from './group-state.js';
import { QueuePartitions, QueueSummary } from './queue.js';

const SHOWN_REBALANCES = 12;
const AWAITED = {
  REJOIN: 'Has not rejoined',
  ASSIGNMENT: 'Has not sent the assignment',
  REVOCATION: 'Has not revoked partitions',
};

const partitionLink = ({ topic, partition }) => html`<${PartitionLink} topic=${topic} partition=${partition} />`;
const numbers = (key, title, write = format.number) => ({
  key,
  title,
  numeric: true,
  sort: true,
  cell: (row) => write(row[key]),
});
const ago = (key, title) => ({ key, title, cell: (row) => html`<${Ago} ms=${row[key]} />` });

export function GroupPage({ group, actions }) {
  const view = useApi('group', { group }, { everyMs: 2000 });
  const { data } = view;
  return html`<${Page}
    title=${group}
    crumbs=${[{ label: 'Groups', href: href(['groups']) }]}
    badges=${data && html`<${GroupState} state=${data.state} as=${Badge} />`}
    note=${data && noteOf(data)}
    actions=${data && actions.map((action) => html`<${action} group=${group} view=${data} />`)}
  >
    <${Loaded} from=${view}>
      ${() =>
        html`<${Explain} subject="group" params=${{ group }} state=${[data.state, data.generation]} />
          <${MissingNodes} nodes=${data.missing} />
          <${data.queue ? QueueSummary : Summary} group=${data} />
          <${Chart}
            title="Lag in records, last hour"
            times=${data.samples.map((each) => each.timeMs)}
            series=${[{ label: 'Lag', values: data.samples.map((each) => each.lag) }]}
          />
          ${data.transactions.length > 0 && html`<${Transactions} transactions=${data.transactions} />`}
          <${Members} members=${data.members} commits=${!data.queue} />
          <${data.queue ? QueuePartitions : Partitions} group=${data} />
          <${Rebalances} group=${group} rebalances=${data.rebalances} />`}
    <//>
  <//>`;
}

function noteOf({ type, assignor, coordinator }) {
  const protocol = `${format.words(type)} protocol${assignor && ` · ${assignor} assignor`}`;
  return html`${protocol} · coordinated by <${NodeLink} node=${coordinator} />`;
}

function Summary({ group: { lag, lagMs, trend, members, generation, recordsWithoutCommit } }) {
  const trendNote = trend?.catchUpMs
    ? `caught up in ${format.duration(trend.catchUpMs)}`
    : trend && `over ${format.duration(trend.overMs)}`;
  return html`<${Stats}
    items=${[
      {
        label: 'Lag',
        value: format.number(lag),
        note:
          Number(recordsWithoutCommit) > 0 ? `and ${format.number(recordsWithoutCommit)} without a commit` : 'records',
      },
      { label: 'Oldest unread record', value: format.duration(lagMs) },
      {
        label: 'Trend',
        value: format.words(trend?.direction),
        tone: trend?.direction === 'GROWING' ? 'warn' : undefined,
        note: trendNote,
      },
      { label: 'Produced', value: format.rate(trend?.producedPerSecond) },
      { label: 'Consumed', value: format.rate(trend?.consumedPerSecond) },
      { label: 'Members', value: members.length, note: generation !== null && `generation ${generation}` },
    ]}
  />`;
}

function Transactions({ transactions }) {
  const heldUp = (each) =>
    html`<span>${partitionLink(each)} <span class="muted">${format.count(each.records, 'record')}</span></span>`;
  const columns = [
    { key: 'transaction', title: 'Transactional id', cell: (row) => html`<${Name} text=${row.transaction ?? 'Unknown'} />` },
    { key: 'state', title: 'State', cell: (row) => html`<${Status} tone="warn">${format.words(row.state)}<//>` },
    numbers('openForMs', 'Open for', format.duration),
    numbers('producer', 'Producer id', String),
    {
      key: 'holdsUp',
      title: 'Holds up',
      wide: true,
      cell: (row) => html`<span class="inline">${row.holdsUp.map(heldUp)}</span>`,
    },
  ];
  return html`<${Section} title="Open transactions" note="Consumers with read_committed cannot read past them.">
    <${Table}
      id="transactions"
      label="Open transactions"
      rows=${transactions}
      rowKey="producer"
      columns=${columns}
      pageSize=${10}
    />
  <//>`;
}

/** Shortens names such as orders-0 to "orders 0–3, 7; payments 1". */
function assignmentOf({ owns }) {
  const ranges = (sorted) =>
    sorted.reduce((text, each, index) => {
      if (sorted[index - 1] !== each - 1) return `${text}${index ? ', ' : ''}${each}`;
      return sorted[index + 1] === each + 1 ? text : `${text}–${each}`;
    }, '');
  const byTopic = [...Map.groupBy(owns, (name) => name.slice(0, name.lastIndexOf('-')))];
  return (
    byTopic
      .map(([topic, all]) => `${topic} ${ranges(all.map((name) => Number(name.slice(topic.length + 1))))}`)
      .join('; ') || html`<span class="muted">None</span>`
  );
}

function Members({ members, commits }) {
  const idOf = ({ instance, member }) =>
    html`<${Name} class="truncate mono muted" title=${member} text=${instance ?? member} />`;
  const columns = [
    { key: 'client', title: 'Client', sort: true, cell: ({ client }) => html`<${ClientLink} client=${client} />` },
    members.some((each) => each.awaited) && {
      key: 'awaited',
      title: 'Rebalance',
      cell: ({ awaited }) =>
        html`<${Status} tone=${awaited ? 'warn' : 'ok'}>
          ${awaited ? (AWAITED[awaited] ?? format.words(awaited)) : 'Ready'}
        <//>`,
    },
    { key: 'host', title: 'Host', sort: true },
    { key: 'owns', title: 'Assignment', cell: assignmentOf },
    ago('lastHeartbeatMs', 'Last heartbeat'),
    commits && ago('lastCommitMs', 'Last commit'),
    { key: 'member', title: 'Member id', cell: idOf },
  ];
  return html`<${Section} title="Members">
    <${Table}
      id="members"
      label="Members"
      rows=${members}
      rowKey="member"
      columns=${columns}
      pageSize=${20}
      empty="The group has no members now."
    />
  <//>`;
}

function Partitions({ group: { partitions, members } }) {
  const clients = new Map(members.map((each) => [each.member, each.client]));
  const ownerOf = ({ member }) =>
    clients.has(member) ? html`<${ClientLink} client=${clients.get(member)} />` : html`<span class="muted">None</span>`;
  const committedOf = (row) =>
    html`${row.pendingCommit && html`<${Badge} tone="info">Commit pending<//> `}${format.number(row.committed)}`;
  const columns = [
    { key: 'partition', title: 'Partition', sort: (row) => `${row.topic}-${row.partition}`, cell: partitionLink },
    { key: 'member', title: 'Owner', cell: ownerOf },
    ago('lastCommitMs', 'Last commit'),
    { ...numbers('committed', 'Committed offset'), cell: committedOf },
    numbers('end', 'High watermark'),
    numbers('lag', 'Lag'),
    numbers('lagMs', 'Lag in time', format.duration),
  ];
  return html`<${Section} title="Partitions">
    <${Table}
      id="partitions"
      label="Partitions"
      rows=${partitions}
      rowKey=${(row) => `${row.topic}-${row.partition}`}
      columns=${columns}
      pageSize=${25}
      empty="The group has no assignment and no committed offsets."
    />
  <//>`;
}

function Rebalances({ group, rebalances }) {
  const line = ({ timeMs, generation, cause, text, member, clientReason, durationMs, late }) =>
    html`<li class=${durationMs === null ? 'warn' : 'info'}>
      <time title=${format.exactTime(timeMs)}>
        ${Date.now() - timeMs < 86_400_000 ? format.time(timeMs) : format.day(timeMs).slice(5)}
      </time>
      <${Icon} name="restart" />
      <p class="event">
        <b title=${text}>${format.words(cause)}</b>
        ${member && html`<${ClientLink} client=${member.client} />`}
        <span class="change">
          generation ${generation}, ${durationMs === null ? 'still running' : `took ${format.duration(durationMs)}`}
        </span>
        ${late && html`<span class="reason">Waited for <${Name} text=${late.client} /> on ${late.host}.</span>`}
        ${
          clientReason &&
          html`<span class="reason">
            The client's reason: <q><bdi>${clientReason}</bdi></q>
          </span>`
        }
      </p>
    </li>`;
  return html`<${Section} title="Rebalances" actions=${html`<a href=${href(['events'], { group })}>All events</a>`}>
    <div class="card">
      ${rebalances.length === 0 && html`<${Empty}>No rebalance is recorded.<//>`}
      <ol class="timeline">
        ${rebalances.slice(0, SHOWN_REBALANCES).map(line)}
      </ol>
    </div>
  <//>`;
}
