import {
  Ago,
  CheckField,
  ClientLink,
  Filter,
  Loaded,
  MissingNodes,
  Notice,
  Page,
  Section,
  Table,
  Toolbar,
  format,
  html,
  matches,
  useApi,
  useQuery,
} from '../../kit.js';
import {
  ClientStatus,
  FailedConnections,
  IDENTITY,
  LIBRARY,
  TopicNames,
  keyOf,
  rateOrDash,
} from './parts.js';

const topicsOf = ({ produced, fetched }) => [
  ...new Set([...produced, ...fetched].map((each) => each.topic)),
];
const STATUS = {
  key: 'status',
  title: 'Status',
  cell: (client) => html`<${ClientStatus} client=${client} />`,
};

const COLUMNS = [
  ...IDENTITY,
  STATUS,
  {
    key: 'in',
    title: 'In',
    numeric: true,
    sort: ({ rates }) => rates.bytesInPerSecond,
    cell: ({ rates }) => rateOrDash(rates.bytesInPerSecond),
  },
  {
    key: 'out',
    title: 'Out',
    numeric: true,
    sort: ({ rates }) => rates.bytesOutPerSecond,
    cell: ({ rates }) => rateOrDash(rates.bytesOutPerSecond),
  },
  {
    key: 'requests',
    title: 'Requests',
    numeric: true,
    sort: ({ rates }) => rates.requestsPerSecond,
    cell: ({ rates }) => rateOrDash(rates.requestsPerSecond, format.rate),
  },
  {
    key: 'topics',
    title: 'Topics',
    cell: (client) => html`<${TopicNames} topics=${topicsOf(client)} />`,
  },
  LIBRARY,
];

function IncludeOwn() {
  const [query, setQuery] = useQuery();
  return html`<${CheckField} label="Include nodes and tools" value=${query.own} onChange=${(own) => setQuery({ own })} />`;
}

/** Explains why a list of clients may be incomplete. */
function Gaps({ view: { missing, ownOnly, truncated }, wanted }) {
  return html`<${MissingNodes} nodes=${missing} />
    ${ownOnly && html`<${Notice}>Only clients of your own principal: others need Describe on the cluster.<//>`}
    ${
      truncated &&
      html`<${Notice}>
      Only the busiest clients and the latest failures are listed.
      ${wanted && html` Look up the client id or address <${ClientLink} client=${wanted} />.`}
    <//>`
    }`;
}

export function ClientsPage() {
  const [query] = useQuery();
  const list = useApi('clients');
  const isShown = (client) =>
    (query.own || !client.own) &&
    matches(query.q, Object.values(client.key), client.software ?? '', topicsOf(client));
  const isFailureShown = ({ failure }) =>
    matches(query.q, failure.host, failure.listener, failure.clientId ?? '');
  return html`<${Page} title="Clients" note="The clients that the nodes have seen in the last hour, the busiest first.">
    <${Toolbar}>
      <${Filter} label="Filter clients" />
      <${IncludeOwn} />
    <//>
    <${Loaded} from=${list}>
      ${(view) => html`<${Gaps} view=${view} wanted=${query.q} />
        <${Table}
          id="clients"
          label="Clients"
          rows=${view.clients.filter(isShown)}
          rowKey=${keyOf}
          columns=${COLUMNS}
          pageSize=${25}
          empty=${query.q ? 'No client matches the filter.' : 'No application has connected in the last hour.'}
        />
        <${FailedConnections} failures=${view.failedConnections.filter(isFailureShown)} />`}
    <//>
  <//>`;
}

/** The columns for one direction, `produced` or `fetched`. A client that is only refused has no traffic. */
const trafficColumns = (direction, lastTitle) => [
  ...IDENTITY,
  STATUS,
  {
    key: 'rate',
    title: 'Rate',
    numeric: true,
    sort: (client) => client[direction][0]?.bytesPerSecond,
    cell: (client) => rateOrDash(client[direction][0]?.bytesPerSecond),
  },
  {
    key: 'last',
    title: lastTitle,
    cell: (client) => html`<${Ago} ms=${client[direction][0]?.lastMs} />`,
  },
  LIBRARY,
];
const PRODUCER_COLUMNS = trafficColumns('produced', 'Last write');
const CONSUMER_COLUMNS = trafficColumns('fetched', 'Last read');

const isRefused = (client, api) => client.refusals.some((each) => each.api === api);
const isProducer = (client) => client.produced.length > 0 || isRefused(client, 'Produce');
const isConsumer = (client) => client.fetched.length > 0 || isRefused(client, 'Fetch');

/** The producers and consumers of a topic. */
export function TopicClients({ topic }) {
  const [query] = useQuery();
  const list = useApi('clients', { topic });
  const table = (title, rows, columns, empty) => html`<${Section} title=${title}>
    <${Table}
      id=${title.toLowerCase()}
      label=${title}
      rows=${rows}
      rowKey=${keyOf}
      columns=${columns}
      pageSize=${25}
      empty=${empty}
    />
  <//>`;
  return html`<${Loaded} from=${list}>
    ${(view) => {
      const clients = view.clients.filter((client) => query.own || !client.own);
      const denied = clients.filter(
        (client) =>
          !isProducer(client) && !isConsumer(client) && client.refusals.some((each) => each.denial),
      );
      return html`<${Toolbar}><${IncludeOwn} /><//>
        <${Gaps} view=${view} />
        ${table('Producers', clients.filter(isProducer), PRODUCER_COLUMNS, 'None in the last hour.')}
        ${table('Consumers', clients.filter(isConsumer), CONSUMER_COLUMNS, 'None in the last hour.')}
        ${denied.length > 0 && table('Denied', denied, [...IDENTITY, STATUS, LIBRARY])}`;
    }}
  <//>`;
}
