import {
  Ago,
  Badge,
  Filter,
  GroupLink,
  Loaded,
  MissingNodes,
  NodeLink,
  Page,
  Pager,
  Segments,
  Table,
  Toolbar,
  TopicLink,
  format,
  html,
  pageOf,
  useApi,
  useQuery,
} from '../../kit.js';
import { GroupState, Health, Trend } from './group-state.js';

const PAGE_SIZE = 50;
const SHOWN_TOPICS = 3;
/** The number of rebalances in ten minutes at which a group is highlighted. */
const MANY_REBALANCES = 3;

const ORDERS = [
  ['problems', 'Problems first'],
  ['lag', 'By lag'],
  ['name', 'By name'],
];

const COLUMNS = [
  { key: 'group', title: 'Group', cell: ({ group }) => html`<${GroupLink} group=${group} />` },
  { key: 'health', title: 'Health', cell: (row) => html`<${Health} ...${row} />` },
  { key: 'state', title: 'State', cell: ({ state }) => html`<${GroupState} state=${state} />` },
  { key: 'members', title: 'Members', numeric: true },
  { key: 'lag', title: 'Lag', numeric: true, cell: ({ lag }) => format.number(lag) },
  { key: 'trend', title: 'Trend', cell: ({ trend }) => html`<${Trend} trend=${trend} />` },
  { key: 'topics', title: 'Topics', cell: topicsOf },
  { key: 'rebalance', title: 'Last rebalance', cell: lastRebalanceOf },
  { key: 'type', title: 'Protocol', cell: ({ type }) => html`<span class="muted">${format.words(type)}</span>` },
  { key: 'coordinator', title: 'Coordinator', cell: ({ coordinator }) => html`<${NodeLink} node=${coordinator} />` },
];

function topicsOf({ topics }) {
  return html`<span class="inline">
    ${topics.slice(0, SHOWN_TOPICS).map((topic) => html`<${TopicLink} key=${topic} topic=${topic} />`)}
    ${topics.length > SHOWN_TOPICS && html`<span class="muted">+${topics.length - SHOWN_TOPICS}</span>`}
  </span>`;
}

function lastRebalanceOf({ lastRebalanceMs, recentRebalances }) {
  return html`<span class="inline">
    <${Ago}
      ms=${lastRebalanceMs}
    />${recentRebalances >= MANY_REBALANCES && html`<${Badge} tone="warn">${recentRebalances} in 10 min<//>`}
  </span>`;
}

export const GroupsPage = () => html`<${Page} title="Groups"><${TopicGroups} /><//>`;

/** The groups that read a topic, with their lag in it, or else all groups. The API filters, sorts and pages them. */
export function TopicGroups({ topic }) {
  const [query, setQuery] = useQuery();
  const sort = ORDERS.some(([key]) => key === query.sort) ? query.sort : 'problems';
  const page = pageOf(query.page, Infinity, PAGE_SIZE);
  const list = useApi(
    'groups',
    { topic, search: query.q, sort: sort.toUpperCase(), offset: (page - 1) * PAGE_SIZE, limit: PAGE_SIZE },
    { keep: true },
  );
  const none = topic
    ? 'No group reads this topic.'
    : 'There are no groups that you may see. A group appears when its first consumer joins.';
  return html`<${Toolbar}>
      <${Filter} label="Filter groups" />
      <${Segments}
        label="Order"
        value=${sort}
        onChange=${(next) => setQuery({ sort: next, page: '' })}
        options=${ORDERS}
      />
    <//>
    <${Loaded} from=${list}>
      ${({ groups, total, missing }) =>
        html`<${MissingNodes} nodes=${missing} />
          <${Table}
            id="groups"
            label="Groups"
            rows=${groups}
            rowKey="group"
            columns=${COLUMNS}
            empty=${total > 0 ? 'This page is past the last group.' : query.q ? 'No group matches the filter.' : none}
            footer=${html`<${Pager} page=${page} pageSize=${PAGE_SIZE} total=${total} />`}
          />`}
    <//>`;
}
