import { Meter, Notice, Section, Stats, Table, TopicLink, format, html } from '../../kit.js';

const COLUMNS = [
  { key: 'topic', title: 'Topic', cell: ({ topic }) => html`<${TopicLink} topic=${topic} />` },
  { key: 'partition', title: 'Partition', numeric: true, cell: ({ partition }) => partition },
  {
    key: 'replicas',
    title: 'Replicas',
    cell: ({ from, to }) => html`<span class="nowrap">${from.join(', ')} → ${to.join(', ')}</span>`,
  },
  { key: 'progress', title: 'Progress', cell: (move) => html`<${Progress} move=${move} />` },
  { key: 'left', title: 'Time left', numeric: true, cell: ({ leftMs }) => format.duration(leftMs) },
  { key: 'reason', title: 'Because', wide: true, cell: ({ reason }) => reason.text },
];

/** The balancer's moves. Shows nothing while it is idle. */
export function Balancer({ balancer }) {
  if (!balancer) return null;
  const { mode, paused, stall, waiting, timeMs, running, queued, leftBytes, leftMs, moves } = balancer;
  const hold = paused ? 'The balancer is paused.' : stall && `The balancer holds still, because ${stall.text}.`;
  if (!hold && !waiting && running + queued === 0) return null;
  const stats = [
    { label: 'Moves running', value: format.number(running) },
    { label: 'Moves queued', value: format.number(queued) },
    { label: 'Left to copy', value: format.bytes(leftBytes) },
    { label: 'Time left', value: format.duration(leftMs) },
  ];
  const rowKey = ({ topic, partition }) => `${topic}-${partition}`;
  return html`<${Section} title="Balancer" note="balancer.mode is ${mode}">
    ${hold && html`<${Notice} tone="warn">${hold}<//>`}
    ${waiting && html`<p>${waitText(waiting, timeMs)}</p>`}
    ${
      running + queued > 0 &&
      html`<${Stats} items=${stats} />
        <${Table} id="moves" label="Next moves" rows=${moves} rowKey=${rowKey} columns=${COLUMNS} />`
    }
  <//>`;
}

function waitText({ work, reason, untilMs }, timeMs) {
  const begins = untilMs === null ? '' : ` It begins in about ${format.duration(Number(untilMs) - Number(timeMs))}.`;
  return `The balancer waits to ${work}, because ${reason.text}.${begins}`;
}

function Progress({ move: { startedMs, bytes, copiedBytes } }) {
  if (startedMs === null) return html`<span class="muted nowrap">Queued, ${format.bytes(bytes)}</span>`;
  return html`<span class="status">
    <${Meter} label="Copied" value=${Number(copiedBytes) / (Number(bytes) || 1)} />
    <span class="muted">${format.bytes(copiedBytes)} of ${format.bytes(bytes)}</span>
  </span>`;
}
