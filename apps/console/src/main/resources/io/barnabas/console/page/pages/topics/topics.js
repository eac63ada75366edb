import {
  Badge,
  CheckField,
  Filter,
  Loaded,
  MissingNodes,
  Page,
  Pager,
  Problem,
  Segments,
  Status,
  Table,
  Toolbar,
  TopicLink,
  format,
  html,
  pageOf,
  useApi,
  useQuery,
} from '../../kit.js';
import { PartitionStates, problemsOf } from './counts.js';

const PAGE_SIZE = 50;
const ORDERS = [
  ['name', 'By name'],
  ['problems', 'Problems'],
  ['traffic', 'Traffic'],
  ['bytes', 'Size'],
  ['partitions', 'Partitions'],
];

const KINDS = { internal: 'Internal', mirrored: 'Mirror', tiered: 'Tiered', compacted: 'Compacted' };

const numeric = (title, cell) => ({ key: title, title, numeric: true, cell });
const COLUMNS = [
  {
    key: 'topic',
    title: 'Topic',
    cell: (row) =>
      html`<${TopicLink} topic=${row.topic} />
        ${Object.entries(KINDS).map(([key, name]) => row[key] && html` <${Badge} key=${key}>${name}<//>`)}`,
  },
  {
    key: 'state',
    title: 'State',
    cell: ({ partitions, problem }) =>
      html`<span class="inline">
        ${(!problem || problemsOf(partitions).length > 0) && html`<${PartitionStates} counts=${partitions} as=${Status} />`}
        ${problem && html`<${Problem} finding=${problem} />`}
      </span>`,
  },
  numeric('Partitions', ({ partitions }) => format.number(partitions.total)),
  numeric('Replication factor', ({ replicationFactor }) => replicationFactor),
  numeric('Records in', ({ rates }) => format.rate(rates.recordsInPerSecond)),
  numeric('Bytes in', ({ rates }) => format.byteRate(rates.bytesInPerSecond)),
  numeric('Bytes out', ({ rates }) => format.byteRate(rates.bytesOutPerSecond)),
  numeric('Offsets', ({ offsets }) => format.number(offsets)),
  numeric('Size of all replicas', ({ bytes }) => format.bytes(bytes)),
];

/** Renders the list of topics. Filtering, sorting and paging happen on the server. */
export function TopicsPage({ actions }) {
  const [query, setQuery] = useQuery();
  const [sort] = ORDERS.find(([key]) => key === query.sort) ?? ORDERS[0];
  const page = pageOf(query.page, Infinity, PAGE_SIZE);
  const internal = query.internal === 'true';
  const list = useApi(
    'topics',
    { contains: query.q, internal, sort: sort.toUpperCase(), from: (page - 1) * PAGE_SIZE, limit: PAGE_SIZE },
    { keep: true },
  );
  const none = query.q ? 'No topic matches the filter.' : 'There are no topics that you may see.';
  return html`<${Page} title="Topics" actions=${actions.map((action) => html`<${action} />`)}>
    <${Toolbar}>
      <${Filter} label="Filter topics" />
      <${Segments}
        label="Order"
        value=${sort}
        options=${ORDERS}
        onChange=${(next) => setQuery({ sort: next, page: '' })}
      />
      <${CheckField}
        label="Show internal topics"
        value=${internal}
        onChange=${(next) => setQuery({ internal: next, page: '' })}
      />
    <//>
    <${Loaded} from=${list}>
      ${({ topics, total, missing }) =>
        html`<${MissingNodes} nodes=${missing} />
          <${Table}
            id="topics"
            label="Topics"
            rows=${topics}
            rowKey="topic"
            columns=${COLUMNS}
            empty=${total > 0 ? 'This page is past the last topic.' : none}
            footer=${html`<${Pager} page=${page} pageSize=${PAGE_SIZE} total=${total} />`}
          />`}
    <//>
  <//>`;
}
