import {
  CheckField,
  Empty,
  Explain,
  Loaded,
  MissingNodes,
  Page,
  Pager,
  RecentEvents,
  Section,
  Stats,
  Tabs,
  format,
  href,
  html,
  pageOf,
  useApi,
  useQuery,
} from '../../kit.js';
import { Faults } from '../dev/faults.js';
import { PartitionStates, problemsOf } from './counts.js';
import { Replicas, ReplicasNote } from './replicas.js';

const PAGE_SIZE = 16;
export const LIVE = { everyMs: 1000, keep: true };

export const topicPath = (topic) => `topics/${encodeURIComponent(topic)}`;

/** Polls the page of partitions that the address asks for. */
function usePartitions(path, problemsOnly) {
  const [query] = useQuery();
  const page = pageOf(query.page, Infinity, PAGE_SIZE);
  const view = useApi(path, { from: (page - 1) * PAGE_SIZE, limit: PAGE_SIZE, problemsOnly }, LIVE);
  const pager = view.data && html`<${Pager} page=${page} pageSize=${PAGE_SIZE} total=${view.data.total} />`;
  return { view, pager };
}

function Partitions({ page, pager }) {
  if (page.partitions.length > 0) return html`<${Replicas} page=${page} footer=${pager} />`;
  return html`<div class="card">
    <${Empty}>${page.total > 0 ? 'This page is past the last partition.' : 'No partition has a problem.'}<//>${pager}
  </div>`;
}

export function TopicPage({ topic, tab, tabs, actions }) {
  const [query] = useQuery();
  const other = tabs.find((each) => each.path === tab);
  const { view, pager } = usePartitions(other ? null : topicPath(topic), query.problems === 'true');
  // The other tabs would take a missing topic for one without groups, clients or records.
  const presence = useApi(other ? topicPath(topic) : null, { limit: 1 }, { everyMs: 10_000 });
  const isMissing = (other ? presence : view).error?.status === 404;
  const links = [
    { label: 'Partitions', href: href(['topics', topic]), current: !other },
    ...tabs.map((each) => ({ label: each.label, href: href(['topics', topic, each.path]), current: each === other })),
  ];
  return html`<${Page}
    title=${topic}
    crumbs=${[{ label: 'Topics', href: href(['topics']) }]}
    badges=${view.data?.topic && html`<${PartitionStates} counts=${view.data.topic.partitions} />`}
    actions=${!isMissing && actions.map((action) => html`<${action} topic=${topic} />`)}
  >
    <${Tabs} tabs=${links} />
    ${
      other
        ? isMissing ? html`<${Loaded} from=${presence} />` : html`<${other.component} topic=${topic} />`
        : html`<${Overview} topic=${topic} view=${view} pager=${pager} />`
    }
  <//>`;
}

function Overview({ topic, view, pager }) {
  const [query, setQuery] = useQuery();
  const onlyProblems = html`<${CheckField}
    label="Only with problems"
    value=${query.problems === 'true'}
    onChange=${(problems) => setQuery({ problems, page: '' })}
  />`;
  // The buttons come before all that grows and shrinks in a failure, so that they stay under the pointer.
  return html`<${Faults} />
    <${Loaded} from=${view}>
      ${(page) =>
        html`${page.topic && html`<${Summary} topic=${page.topic} />`}
          <${Explain} subject="topic" params=${{ topic }} state=${problemsOf(page.topic?.partitions)} folded />
          <${Section} title="Replicas" note=${html`<${ReplicasNote} page=${page} />`} actions=${onlyProblems}>
            <${Partitions} page=${page} pager=${pager} />
          <//>
          <${RecentEvents} filter=${{ topic }} />`}
    <//>`;
}

function Summary({ topic: { partitions, replicationFactor, rates, offsets, bytes } }) {
  return html`<${Stats}
    items=${[
      {
        label: 'Partitions',
        value: format.number(partitions.total),
        note: `× ${format.count(replicationFactor, 'replica')}`,
      },
      { label: 'Records in', value: format.rate(rates.recordsInPerSecond) },
      { label: 'Bytes in', value: format.byteRate(rates.bytesInPerSecond) },
      { label: 'Bytes out', value: format.byteRate(rates.bytesOutPerSecond) },
      { label: 'Offsets', value: format.number(offsets) },
      { label: 'Size of all replicas', value: format.bytes(bytes), note: 'on disk' },
    ]}
  />`;
}

/** The partitions of all topics that are offline, under-replicated or being reassigned. */
export function ProblemPartitionsPage() {
  const { view, pager } = usePartitions('partitions', true);
  return html`<${Page} title="Partitions with problems" crumbs=${[{ label: 'Cluster', href: href([]) }]}>
    <${Faults} />
    <${Loaded} from=${view}>
      ${(page) => html`<${MissingNodes} nodes=${page.missing} /><${Partitions} page=${page} pager=${pager} />`}
    <//>
  <//>`;
}
