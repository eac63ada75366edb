// Each replica as a bar, from its log start offset over its high watermark to its log end offset.
import { Ago, Badge, MissingNodes, NodeLink, PartitionLink, Status, format, html, useMemo, useRef } from '../../kit.js';
import { hasStub, place, track } from './replica-scale.js';

const LATE_FETCH_MS = 2000;

const percent = (fraction) => `${(fraction * 100).toFixed(2)}%`;

/** Renders the replicas of each partition as bars. `page` is the API's PartitionPage. */
export function Replicas({ page: { partitions, timeMs, topic }, footer }) {
  const firstRate = topic ? topic.rates.recordsInPerSecond / topic.partitions.total : 0;
  const isTiered = partitions.some(({ replicas }) => replicas.some((each) => each.localStartOffset));
  const rowsOf = (each) =>
    html`<${Partition}
      key="${each.topic}-${each.partition}"
      partition=${each}
      timeMs=${Number(timeMs)}
      firstRate=${firstRate}
    />`;
  return html`<div class="card">
    <div class="scroll">
      <table class="replicas" aria-label="Replicas">
        <thead>
          <tr>
            <th scope="col" colspan="2">Replica</th>
            <th scope="col" class="log"><${Legend} isTiered=${isTiered} /></th>
            ${['Log start', 'High watermark', 'Log end', 'Behind'].map(
              (title) => html`<th scope="col" class="numeric">${title}</th>`,
            )}
          </tr>
        </thead>
        ${partitions.map(rowsOf)}
      </table>
    </div>
    ${footer}
  </div>`;
}

/** Names the nodes that did not report. Its line is always reserved, so that the bars below do not jump. */
export function ReplicasNote({ page: { missing } }) {
  return missing.length > 0
    ? html`<${MissingNodes} nodes=${missing} inline />`
    : 'Live. Left of a break, a bar is not to scale.';
}

const Legend = ({ isTiered }) =>
  html`<ul class="legend">
    ${isTiered && html`<li title="Only in the object store"><i class="swatch remote" />Remote only</li>`}
    <li><i class="swatch committed" />Committed</li>
    <li><i class="swatch watermark" />High watermark</li>
    <li><i class="swatch uncommitted" />Uncommitted</li>
    <li><i class="swatch missing" />Missing</li>
  </ul>`;

export function PartitionBadge({ partition: { leader, isr, minIsr, replicas }, healthy }) {
  if (leader === null) return html`<${Badge} tone="bad">Offline<//>`;
  if (isr.length < minIsr) return html`<${Badge} tone="bad">Under min ISR<//>`;
  if (replicas.some((each) => each.adding || each.removing)) return html`<${Badge} tone="info">Reassigning<//>`;
  if (isr.length < replicas.length) return html`<${Badge} tone="warn">Under-replicated<//>`;
  return healthy && html`<${Badge} tone="ok">In sync<//>`;
}

function Partition({ partition, timeMs, firstRate }) {
  const last = useRef();
  const drawn = useMemo(() => (last.current = track(last.current, partition, timeMs, firstRate)), [partition]);
  const { topic, isr, minIsr, leaderEpoch } = partition;
  const replicas = partition.replicas.toSorted((a, b) => a.node - b.node);
  const localStart = drawn.positions.get(partition.leader)?.localStart;
  const summary = [
    localStart && `local from ${format.number(localStart)}`,
    `ISR ${isr.length} of ${replicas.length}, min ${minIsr}`,
    `epoch ${leaderEpoch}`,
    drawn.rate > 0 && format.rate(Math.round(drawn.rate * 10) / 10),
  ];
  return html`<tbody data-partition="${topic}-${partition.partition}">
    <tr class="partition">
      <th scope="rowgroup" colspan="2">
        <${PartitionLink} topic=${topic} partition=${partition.partition} />
        <${PartitionBadge} partition=${partition} />
      </th>
      <td class="log">${drawn.scale && html`<${Axis} scale=${drawn.scale} />`}</td>
      <td colspan="4" class="numeric muted">${summary.filter(Boolean).join(' · ')}</td>
    </tr>
    ${replicas.map(
      (replica) => html`<${Replica} key=${replica.node} replica=${replica} partition=${partition} drawn=${drawn} />`,
    )}
    ${replicas.map((replica) => html`<${Cause} replica=${replica} hasBar=${drawn.positions.has(replica.node)} />`)}
  </tbody>`;
}

function Axis({ scale }) {
  const ticks = [scale.from, scale.from + scale.span / 2n, scale.from + scale.span];
  return html`<div class="axis" aria-hidden="true">
    ${ticks.map(
      (offset) => html`<span style=${{ left: percent(place(scale, offset)) }}>${format.number(offset)}</span>`,
    )}
  </div>`;
}

function roleOf({ node, leader, inSync, adding, source }, { elr }) {
  if (leader) return { name: 'Leader', icon: 'leader', tone: source === 'OWN' ? 'info' : 'warn' };
  if (inSync) return source === 'OWN' ? { name: 'In sync', tone: 'ok' } : { name: 'In ISR', tone: 'warn' };
  if (adding) return { name: 'Being added', icon: 'plus', tone: 'info' };
  return { name: elr.includes(node) ? 'Eligible' : 'Out of ISR', tone: 'warn' };
}

function Replica({ replica, partition, drawn }) {
  const { node, leader, inSync } = replica;
  const position = drawn.positions.get(node);
  const goal = drawn.positions.get(partition.leader);
  const behind = position && goal && !leader ? (goal.end > position.end ? goal.end - position.end : 0n) : null;
  const { name, ...look } = roleOf(replica, partition);
  const classes = [leader && 'leader', !inSync && 'out', !position?.isCurrent && 'silent'].filter(Boolean).join(' ');
  return html`<tr class="replica ${classes}" data-node=${node}>
    <th scope="row"><${NodeLink} node=${node} /></th>
    <td class="role"><${Status} ...${look}>${name}<//></td>
    <td class="log"><${Bar} position=${position} goal=${goal} scale=${drawn.scale} /></td>
    ${[position?.start, position?.highWatermark, position?.end].map(
      (offset) => html`<td class="numeric offset">${format.number(offset)}</td>`,
    )}
    <td class="numeric behind">${leader ? '' : format.number(behind)}</td>
  </tr>`;
}

/** Why a replica is not where it should be; nothing if all is well. */
function Cause({ replica, hasBar }) {
  const { node, inSync, outOfSyncEvent, source, offlineReason, disk, sinceFetchMs } = replica;
  const event = !inSync && outOfSyncEvent;
  const troubles = [
    source !== 'OWN' && (hasBar ? 'Its bar is its last known position.' : 'Its position is unknown.'),
    offlineReason,
    disk && disk !== 'OK' && `Its disk is ${format.words(disk).toLowerCase()}.`,
    !inSync && sinceFetchMs >= LATE_FETCH_MS && `It last fetched ${format.duration(sinceFetchMs)} ago.`,
    replica.refusing && 'It fetches the same records again and again.',
    replica.fetchError,
    !inSync && replica.throttled && 'A replication quota throttles it.',
    replica.removing && 'A reassignment removes it.',
  ].filter(Boolean);
  if (!event && troubles.length === 0) return null;
  const absence = event && html` has been out of the ISR for <${Ago} ms=${event.timeMs} suffix="" />`;
  return html`<tr class="cause">
    <td colspan="2" />
    <td colspan="5">
      <b>Node ${node}</b>${event ? html`${absence}, because ${event.reason}.` : ':'} ${troubles.join(' ')}
    </td>
  </tr>`;
}

/**
 * Renders one replica's bar; `goal` is the leader's position. Screen readers get the numbers from the adjacent cells.
 */
function Bar({ position, goal, scale }) {
  if (!position) return html`<div class="bar unknown" aria-hidden="true" />`;
  const { end } = position;
  const start = position.start ?? scale.start;
  const highWatermark = position.highWatermark ?? goal?.highWatermark ?? end;
  const committed = highWatermark < end ? highWatermark : end;
  const stretch = (name, from, to) =>
    html`<i
      class=${name}
      style=${{ left: percent(place(scale, from)), right: percent(1 - place(scale, to > from ? to : from)) }}
    />`;
  return html`<div class="bar" aria-hidden="true">
    ${stretch('missing', end, goal?.end ?? end)} ${stretch('uncommitted', committed, end)}
    ${position.localStart && stretch('remote', start, position.localStart)}
    ${stretch('committed', position.localStart ?? start, committed)}
    <b class="watermark" style=${{ left: percent(place(scale, committed)) }} />
    ${hasStub(scale) && html`<b class="break" />`}
  </div>`;
}
