// What the pages about clients share.
import {
  Ago,
  ClientLink,
  Name,
  NodeLink,
  Section,
  Status,
  Table,
  TopicLink,
  format,
  html,
} from '../../kit.js';

/** A client's refused request or throttling is shown as its current state for this long. */
const RECENT_MS = 300_000;
const MANY_REFUSALS = 10;
const SHOWN_TOPICS = 2;

const FAILURES = {
  TLS_ON_PLAINTEXT_LISTENER: 'TLS to a plaintext listener',
  PLAINTEXT_ON_TLS_LISTENER: 'Plaintext to a TLS listener',
  TLS_FAILED: 'TLS failed',
};

export const keyOf = ({ key }) => JSON.stringify(key);
export const isRecent = ({ lastMs }) => Date.now() - Number(lastMs) < RECENT_MS;
export const rateOrDash = (perSecond, write = format.byteRate) =>
  perSecond > 0 ? write(perSecond) : html`<span class="muted">–</span>`;

/** The table columns that identify a client, for rows that have its `key`. */
export const IDENTITY = [
  {
    key: 'client',
    title: 'Client id',
    sort: ({ key }) => key.clientId,
    cell: ({ key }) => html`<${ClientLink} client=${key.clientId} />`,
  },
  {
    key: 'principal',
    title: 'Principal',
    sort: ({ key }) => key.principal,
    cell: ({ key }) => html`<${Name} class="truncate" text=${key.principal} />`,
  },
  { key: 'host', title: 'Address', sort: ({ key }) => key.host, cell: ({ key }) => key.host },
];

export const LIBRARY = {
  key: 'software',
  title: 'Library',
  sort: true,
  cell: ({ software }) => html`<span class="muted truncate">${software ?? '–'}</span>`,
};

/**
 * Returns whether a refusal indicates a problem. Healthy clients also get a few errors while finding a topic or a
 * coordinator.
 */
const isTelling = ({ api, denial, count }) =>
  denial || api === 'Produce' || api === 'Fetch' || count >= MANY_REFUSALS;

/** The newest refusal if it is recent; else whether the client is throttled or connected. */
export function ClientStatus({ client: { refusals, throttling, connections, lastRequestMs } }) {
  const refusal = refusals.find(isTelling);
  if (refusal && isRecent(refusal) && Number(lastRequestMs) - Number(refusal.lastMs) < 10_000) {
    const text = refusal.error.endsWith('AUTHORIZATION_FAILED')
      ? 'Denied'
      : format.words(refusal.error);
    return html`<${Status} tone="bad">${text}<//>`;
  }
  if (connections === 0)
    return html`<span class="muted nowrap">Left <${Ago} ms=${lastRequestMs} /></span>`;
  return throttling.some(isRecent)
    ? html`<${Status} tone="warn">Throttled<//>`
    : html`<${Status} tone="ok">Connected<//>`;
}

export function TopicNames({ topics }) {
  if (topics.length === 0) return html`<span class="muted">–</span>`;
  return html`<span class="topic-names">
    ${topics.slice(0, SHOWN_TOPICS).map((topic) => html`<${TopicLink} key=${topic} topic=${topic} />`)}
    ${topics.length > SHOWN_TOPICS && html`<span class="muted">+${topics.length - SHOWN_TOPICS}</span>`}
  </span>`;
}

const FAILURE_COLUMNS = [
  {
    key: 'last',
    title: 'Last',
    cell: ({ failure }) => html`<span class="nowrap"><${Ago} ms=${failure.lastMs} /></span>`,
  },
  {
    key: 'cause',
    title: 'Cause',
    cell: ({ failure }) =>
      html`<${Status} tone=${isRecent(failure) ? 'bad' : undefined}>
        ${FAILURES[failure.cause] ?? format.words(failure.cause)}
      <//>`,
  },
  {
    key: 'host',
    title: 'Address',
    cell: ({ failure }) => html`<${ClientLink} client=${failure.host} />`,
  },
  {
    key: 'client',
    title: 'Client id',
    cell: ({ failure: { clientId } }) =>
      typeof clientId === 'string' ? html`<${ClientLink} client=${clientId} />` : '–',
  },
  { key: 'node', title: 'Node', cell: ({ node }) => html`<${NodeLink} node=${node} />` },
  { key: 'listener', title: 'Listener', cell: ({ failure }) => failure.listener },
  {
    key: 'count',
    title: 'Times',
    numeric: true,
    cell: ({ failure }) => format.number(failure.count),
  },
];

const failureKey = ({ node, failure: { host, listener, clientId, cause } }) =>
  JSON.stringify([node, host, listener, clientId, cause]);

export function FailedConnections({ failures }) {
  if (failures.length === 0) return null;
  return html`<${Section} title="Failed connections" note="of the last hour">
    <${Table}
      id="failures"
      label="Failed connections"
      rows=${failures}
      rowKey=${failureKey}
      columns=${FAILURE_COLUMNS}
      pageSize=${10}
      detail=${({ failure }) => html`<p>The node closed the last one because: <bdi>${failure.message}</bdi></p>`}
    />
  <//>`;
}
