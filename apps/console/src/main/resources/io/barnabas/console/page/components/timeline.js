import { html, useState } from '../vendor/preact.js';
import { useApi } from '../core/api.js';
import { format } from '../core/format.js';
import { href } from '../core/router.js';
import { Unknowns } from './findings.js';
import { Icon } from './icon.js';
import { Empty, Section } from './layout.js';
import { Loaded } from './loaded.js';
import { GroupLink, NodeLink, PartitionLink } from './text.js';

/** Events of one kind and cause that are this close in time share a line. */
const BURST_MS = 2000;
const MAX_UNFOLDED = 100;

const KINDS = {
  PARTITION_CREATED: { title: 'Created', icon: 'plus' },
  LEADER_CHANGED: { title: 'Leader changed', tone: 'info', icon: 'leader' },
  ISR_SHRANK: { title: 'ISR shrank', tone: 'warn' },
  ISR_EXPANDED: { title: 'ISR expanded', tone: 'ok' },
  REPLICA_ADDED: { icon: 'plus' },
  BROKER_REGISTERED: { icon: 'power' },
  BROKER_UNFENCED: { tone: 'ok' },
  BROKER_FENCED: { tone: 'bad' },
  BROKER_SHUTTING_DOWN: { tone: 'warn', icon: 'power' },
  DISK_IMPAIRED: { tone: 'bad' },
  DISK_RECOVERED: { tone: 'ok' },
  CONTROLLER_CHANGED: { title: 'New active controller', tone: 'info', icon: 'leader' },
  BALANCER_STALLED: { tone: 'warn' },
  BALANCER_STALL_ENDED: { tone: 'ok' },
  GROUP_REBALANCING: { title: 'Rebalance began', tone: 'info', icon: 'restart' },
  GROUP_MEMBER_CHANGED: { title: 'Member changed', icon: 'groups' },
  GROUP_OFFSETS_CHANGED: { title: 'Offsets changed', icon: 'steady' },
  GROUP_STABILIZED: { title: 'Group stabilized', tone: 'ok' },
};
const OFFLINE = { title: 'Went offline', tone: 'bad' };

function kindOf({ kind, change }) {
  if (kind === 'LEADER_CHANGED' && change?.leader < 0) return OFFLINE;
  return { title: format.words(kind), ...KINDS[kind] };
}

/** Returns the time of the oldest event if the API truncated the list, otherwise undefined. */
export const cutOf = ({ events, more }) => (more ? events[0]?.timeMs : undefined);

/** The latest events that match a filter of the API, with a link to all of them. */
export function RecentEvents({ filter = {}, lines = 8 }) {
  const events = useApi('events', { ...filter, limit: 300 }, { everyMs: 2000 });
  // The events of many partitions fill any limit, and must not hide the failure of the node that caused them.
  const isCut = events.data?.more && !filter.topic;
  const ofNodes = useApi(isCut ? 'events' : null, { ...filter, subject: 'NODES', limit: lines });
  const isOlder = (event) =>
    !events.data.events.some((each) => each.group === null && each.sequence === event.sequence);
  const all = events.data && [...(ofNodes.data?.events.filter(isOlder) ?? []), ...events.data.events];
  return html`<${Section} title="Recent events" actions=${html`<a href=${href(['events'], filter)}>All events</a>`}>
    <${Loaded} from=${events}>
      ${({ unknowns }) =>
        html`<${Timeline} events=${all} unknowns=${unknowns} cutMs=${cutOf(events.data)} lines=${lines} />`}
    <//>
  <//>`;
}

/** Returns the first `lines` groups of events. The latest node events are kept even among many rebalances. */
function latest(bursts, lines = Infinity) {
  const ofNodes = bursts.filter(([first]) => first.group === null && first.topic === null).slice(0, lines / 3);
  const others = bursts.filter((each) => !ofNodes.includes(each)).slice(0, lines - ofNodes.length);
  const kept = new Set([...ofNodes, ...others]);
  return bursts.filter((each) => kept.has(each));
}

/** Shows events, which come oldest first, with the newest at the top. `cutMs` is where a limit has cut them off. */
export function Timeline({ events, unknowns = [], cutMs, lines, empty = 'No events yet.' }) {
  const bursts = latest(burstsOf(events).reverse(), lines);
  const days = [Date.now(), ...bursts.map(([first]) => first.timeMs)].map((ms) => format.day(ms));
  const keyOf = ([{ group, sequence, kind, topic, partition, node }]) =>
    JSON.stringify([group, sequence, kind, topic, partition, node]);
  return html`<div class="card">
    ${bursts.length === 0 && html`<${Empty}>${empty}<//>`}
    <ol class="timeline ${lines ? 'brief' : ''}">
      ${bursts.flatMap((burst, index) => [
        days[index + 1] !== days[index] && html`<li key="day ${index}" class="day">${days[index + 1]}</li>`,
        html`<${Burst} key=${keyOf(burst)} events=${burst} mayBeCut=${burst[0].timeMs - cutMs <= BURST_MS} />`,
      ])}
    </ol>
    <${Unknowns} unknowns=${unknowns} />
  </div>`;
}

/** Groups similar events that are close in time, oldest first, because one failure changes many partitions. */
function burstsOf(events) {
  const bursts = [];
  const open = new Map();
  for (const event of events) {
    const key = [kindOf(event).title, event.cause, event.causeNode].join();
    const burst = event.partition !== null && open.get(key);
    if (burst && Math.abs(event.timeMs - burst.at(-1).timeMs) <= BURST_MS) {
      burst.push(event);
    } else {
      bursts.push([event]);
      open.set(key, bursts.at(-1));
    }
  }
  return bursts;
}

function partitionsOf(events) {
  const topics = [...new Set(events.map((each) => each.topic))];
  const count = new Set(events.map((each) => `${each.topic}-${each.partition}`)).size;
  const owners = topics.length > 2 ? format.count(topics.length, 'topic') : format.list(topics);
  return `${format.count(count, 'partition')} of ${owners}`;
}

function Burst({ events, mayBeCut }) {
  const [isOpen, setOpen] = useState(false);
  const [first] = events;
  const { title, tone, icon = tone ?? 'info' } = kindOf(first);
  const unfold = html`<button type="button" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)}>
    ${mayBeCut && 'at least '}${partitionsOf(events)}<${Icon} name="right" />
  </button>`;
  return html`<li class=${tone}>
    <time title=${format.exactTime(first.timeMs)}>${format.time(first.timeMs)}</time>
    <${Icon} name=${icon} />
    <div>
      <p class="event">
        <b title=${first.message}>${title}</b>
        ${events.length === 1 ? html`<${Subject} event=${first} />` : unfold}
        <${Reason} event=${first} />
      </p>
      ${
        isOpen &&
        html`<ul class="burst">
          ${events.slice(0, MAX_UNFOLDED).map((event) => html`<li class="event"><${Subject} event=${event} /></li>`)}
          ${
            events.length > MAX_UNFOLDED &&
            html`<li class="muted">and ${format.number(events.length - MAX_UNFOLDED)} more</li>`
          }
        </ul>`
      }
    </div>
  </li>`;
}

/** Renders an event's reason. A group's reason is a full sentence, as in Kafka's log; other reasons are clauses. */
function Reason({ event: { kind, group, reason } }) {
  if (!reason || kind === 'PARTITION_CREATED') return null;
  return html`<span class="reason" title=${reason}>${group === null && 'because '}${reason}</span>`;
}

function Subject({ event: { kind, topic, partition, group, node, change } }) {
  if (group !== null) return html`<${GroupLink} group=${group} />`;
  if (partition === null) return node !== null && html`<${NodeLink} node=${node} />`;
  return html`<${PartitionLink}
      topic=${topic}
      partition=${partition}
    />${change && html`<span class="change">${changeOf(kind, change)}</span>`}`;
}

function changeOf(kind, { leaderBefore, leader, isrBefore, isr, replicasBefore, replicas, unclean }) {
  const name = (node) => (node < 0 ? 'none' : node);
  if (kind === 'PARTITION_CREATED') return `replicas ${replicas}`;
  if (kind === 'LEADER_CHANGED') return `${name(leaderBefore)} → ${name(leader)}${unclean ? ', unclean' : ''}`;
  return kind.startsWith('ISR') ? `${isrBefore} → ${isr.join() || 'none'}` : `${replicasBefore} → ${replicas}`;
}
