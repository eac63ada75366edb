import {
  Ago,
  Explain,
  Facts,
  Loaded,
  NodeLink,
  Page,
  RecentEvents,
  Section,
  Stats,
  format,
  href,
  html,
  useApi,
} from '../../kit.js';
import { Faults } from '../dev/faults.js';
import { PartitionBadge, Replicas, ReplicasNote } from './replicas.js';
import { LIVE, topicPath } from './topic.js';

export function PartitionPage({ topic, partition }) {
  const view = useApi(`${topicPath(topic)}/partitions/${encodeURIComponent(partition)}`, {}, LIVE);
  const state = view.data?.partitions[0];
  const link = (tab, label) =>
    html`<a class="button" href=${href(['topics', topic, tab], tab === 'records' ? { partition } : {})}>${label}</a>`;
  const event = state?.leaderEvent;
  const leadership = state?.leader === null ? 'It has had no leader' : `Node ${state?.leader} has led it`;
  return html`<${Page}
    title="Partition ${partition}"
    crumbs=${[
      { label: 'Topics', href: href(['topics']) },
      { label: topic, href: href(['topics', topic]) },
    ]}
    badges=${state && html`<${PartitionBadge} partition=${state} healthy />`}
    note=${event && html`${leadership} for <${Ago} ms=${event.timeMs} suffix="" />, because ${event.reason}.`}
    actions=${html`${link('records', 'Records')}${link('clients', 'Clients')}${link('groups', 'Groups')}`}
  >
    <${Faults} />
    <${Loaded} from=${view}>
      ${(page) =>
        html`<${Summary} partition=${state} />
          <${Section} title="Replicas" note=${html`<${ReplicasNote} page=${page} />`}>
            <${Replicas} page=${page} />
          <//>
          <${Explain} subject="partition" params=${{ topic, partition }} state=${[state.leader, state.isr.length]} />
          ${state.leader !== null && html`<${Retention} topic=${topic} partition=${partition} />`}
          <${RecentEvents} filter=${{ topic, partition }} lines=${12} />`}
    <//>
  <//>`;
}

function Summary({ partition: { leader, leaderEpoch, isr, minIsr, elr, replicas } }) {
  const leading = replicas.find((each) => each.leader);
  return html`<${Stats}
    items=${[
      {
        label: 'Leader',
        value: leader === null ? 'None' : html`<${NodeLink} node=${leader} />`,
        tone: leader === null ? 'bad' : undefined,
        note: `epoch ${leaderEpoch}`,
      },
      { label: 'Replicas', value: replicas.map((each) => each.node).join(', '), note: 'preferred first' },
      {
        label: 'In-sync replicas',
        value: isr.join(', ') || 'None',
        tone: isr.length < minIsr ? 'bad' : undefined,
        note: `min ${minIsr}`,
      },
      elr.length > 0 && { label: 'Eligible leader replicas', value: elr.join(', ') },
      { label: 'High watermark', value: format.number(leading?.highWatermark) },
      { label: 'Last stable offset', value: format.number(leading?.lastStableOffset) },
      { label: "Size of the leader's log", value: format.bytes(leading?.bytes) },
    ]}
  />`;
}

function Retention({ topic, partition }) {
  const retention = useApi(`${topicPath(topic)}/retention`, { partition }, { everyMs: 10_000 });
  const limit = (value, write) => (Number(value) < 0 ? 'No limit' : write(value));
  const facts = ({ settings, segments, oldest, active, expiresAtMs, nextCheckMs, compaction }) => [
    ['cleanup.policy', settings.cleanupPolicy.join(', ')],
    ['retention.ms', limit(settings.retentionMs, format.duration)],
    ['retention.bytes', limit(settings.retentionBytes, format.bytes)],
    ['Segments', format.number(segments)],
    ['Active segment', `${format.bytes(active.bytes)} of ${format.bytes(settings.segmentBytes)}`],
    oldest.firstTimestampMs && ['Oldest record', format.dateTime(oldest.firstTimestampMs)],
    expiresAtMs && ['Oldest segment expires', format.dateTime(expiresAtMs)],
    ['Next check', format.time(nextCheckMs)],
    compaction && ['Compacted up to', format.number(compaction.firstDirtyOffset)],
  ];
  return html`<${Section} title="Retention">
    <${Loaded} from=${retention}>
      ${({ partitions: [own] }) =>
        html`<div class="card padded">
          ${own ? html`<${Facts} items=${facts(own)} />` : 'The leader has not reported.'}
        </div>`}
    <//>
  <//>`;
}
