import {
  Ago,
  Explanation,
  Loaded,
  Name,
  NodeLink,
  Page,
  Section,
  Stats,
  Table,
  TopicLink,
  format,
  href,
  html,
  useApi,
} from '../../kit.js';
import { ClientStatus, FailedConnections, IDENTITY, LIBRARY, keyOf, rateOrDash } from './parts.js';

const TOPIC_COLUMNS = [
  {
    key: 'topic',
    title: 'Topic',
    sort: true,
    cell: ({ topic }) => html`<${TopicLink} topic=${topic} />`,
  },
  { key: 'direction', title: 'Direction', sort: true },
  {
    key: 'bytesPerSecond',
    title: 'Rate',
    numeric: true,
    sort: true,
    cell: ({ bytesPerSecond }) => rateOrDash(bytesPerSecond),
  },
  { key: 'lastMs', title: 'Last', wide: true, cell: ({ lastMs }) => html`<${Ago} ms=${lastMs} />` },
];

const TIME_PARTS = {
  localMs: 'Append or read',
  diskMs: 'Disk',
  replicasMs: 'Followers',
  recordsMs: 'New records',
  sendMs: 'Sending',
  throttleMs: 'Throttled',
};
const TIME_COLUMNS = [
  { key: 'api', title: 'Request' },
  {
    key: 'node',
    title: 'Node',
    sort: true,
    cell: ({ node }) => html`<${NodeLink} node=${node} />`,
  },
  { key: 'host', title: 'Address', sort: true },
  ...Object.entries(TIME_PARTS).map(([key, title]) => ({
    key,
    title,
    numeric: true,
    sort: ({ times }) => times[key],
    cell: ({ times }) =>
      times[key] >= 0.005 ? format.duration(times[key]) : html`<span class="muted">–</span>`,
  })),
  { key: 'last', title: 'Last', cell: ({ times }) => html`<${Ago} ms=${times.lastMs} />` },
];

const REFUSAL_COLUMNS = [
  {
    key: 'lastMs',
    title: 'Last',
    cell: ({ lastMs }) => html`<span class="nowrap"><${Ago} ms=${lastMs} /></span>`,
  },
  { key: 'api', title: 'Request' },
  { key: 'error', title: 'Error', cell: ({ error }) => html`<code>${error}</code>` },
  { key: 'resource', title: 'Resource', cell: resourceOf },
  { key: 'count', title: 'Times', numeric: true, cell: ({ count }) => format.number(count) },
  {
    key: 'message',
    title: 'Reason',
    wide: true,
    cell: ({ message, denial }) => html`<bdi>${message ?? DENIALS[denial?.reason] ?? ''}</bdi>`,
  },
];
const DENIALS = {
  DENIED_BY_ACL: 'An ACL denies it',
  NO_ACL_ALLOWS: 'No ACL allows it',
  NOT_A_NODE: 'Only for nodes',
};

const INSTANCE_COLUMNS = [
  ...IDENTITY,
  { key: 'status', title: 'Status', cell: (client) => html`<${ClientStatus} client=${client} />` },
  { key: 'listener', title: 'Listener', cell: ({ key }) => key.listener },
  {
    key: 'nodes',
    title: 'Nodes',
    cell: ({ nodes }) =>
      html`<span class="inline">${nodes.map((node) => html`<${NodeLink} key=${node} node=${node}>${node}<//>`)}</span>`,
  },
  { key: 'connections', title: 'Connections', numeric: true, sort: true },
  LIBRARY,
];

function resourceOf({ resource }) {
  if (!resource) return '–';
  return resource.type === 'TOPIC'
    ? html`<${TopicLink} topic=${resource.name} />`
    : html`<span class="truncate">${format.words(resource.type)} <${Name} text=${resource.name} /></span>`;
}

/** The clients with one id, or those at an address if no client has that as its id. */
export function ClientPage({ client }) {
  const explanation = useApi('explain/client', { client }, { everyMs: 4000, slowestMs: 15_000 });
  const byId = useApi('clients', { client });
  const isAddress =
    byId.data?.clients.length === 0 && /^[\d.]+$|^[\da-f]*:[\da-f:.]+$/.test(client);
  const byHost = useApi(isAddress ? 'clients' : null, { host: client });
  const isOfClient = ({ failure }) => isAddress || typeof failure.clientId === 'string';
  return html`<${Page}
    title=${client === '' ? '(empty client id)' : client}
    crumbs=${[{ label: 'Clients', href: href(['clients']) }]}
  >
    <${Loaded} from=${explanation}>${(data) => html`<${Explanation} explanation=${{ ...data, facts: [] }} readMs=${explanation.readMs} />`}<//>
    <${Loaded} from=${isAddress ? byHost : byId}>
      ${({
        clients,
        failedConnections,
      }) => html`${clients.length > 0 && html`<${Activity} clients=${clients} />`}
        <${FailedConnections} failures=${failedConnections.filter(isOfClient)} />`}
    <//>
  <//>`;
}

function Activity({ clients }) {
  const sum = (valueOf) => clients.reduce((total, client) => total + valueOf(client), 0);
  const times = clients.flatMap(({ key, times: all }) =>
    all.map((each) => ({ ...each, host: key.host })),
  );
  const refusals = clients.flatMap((each) => each.refusals).sort((a, b) => b.lastMs - a.lastMs);
  const topics = [
    ...merged(clients, 'produced', 'Produces'),
    ...merged(clients, 'fetched', 'Fetches'),
  ];
  const topicsNote = clients.some((each) => each.incomplete) && 'more than the nodes keep';
  const section = (id, title, note, rows, columns, more) =>
    rows.length > 0 &&
    html`<${Section} title=${title} note=${note}>
      <${Table} id=${id} label=${title} rows=${rows} columns=${columns} pageSize=${10} ...${more} />
    <//>`;
  return html`<${Stats}
      items=${[
        { label: 'In', value: format.byteRate(sum(({ rates }) => rates.bytesInPerSecond)) },
        { label: 'Out', value: format.byteRate(sum(({ rates }) => rates.bytesOutPerSecond)) },
        { label: 'Requests', value: format.rate(sum(({ rates }) => rates.requestsPerSecond)) },
        { label: 'Connections', value: format.number(sum(({ connections }) => connections)) },
        {
          label: 'Last request',
          value: html`<${Ago} ms=${Math.max(...clients.map(({ lastRequestMs }) => Number(lastRequestMs)))} />`,
        },
      ]}
    />
    ${section('refusals', 'Refusals', 'the latest on each node', refusals, REFUSAL_COLUMNS)}
    ${section('times', 'Time per request', 'averages of up to 30 seconds', times, TIME_COLUMNS)}
    ${section('topics', 'Topics', topicsNote, topics, TOPIC_COLUMNS, { order: '-bytesPerSecond' })}
    ${section('instances', 'Instances', null, clients, INSTANCE_COLUMNS, { rowKey: keyOf })}`;
}

/** The traffic of all instances, by topic. */
function merged(clients, component, direction) {
  const byTopic = Map.groupBy(
    clients.flatMap((client) => client[component]),
    ({ topic }) => topic,
  );
  return [...byTopic].map(([topic, all]) => ({
    topic,
    direction,
    bytesPerSecond: all.reduce((total, each) => total + each.bytesPerSecond, 0),
    lastMs: Math.max(...all.map((each) => Number(each.lastMs))),
  }));
}
