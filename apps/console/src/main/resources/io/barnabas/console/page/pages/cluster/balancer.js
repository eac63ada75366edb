import { ActionDialog, Meter, Notice, Operations, Section, Stats, Table, TopicLink, format, html, send, toast } from '../../kit.js';
import { ChangeButton } from '../changes/change-button.js';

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
export function Balancer({ balancer, onChanged }) {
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
  const dialog = (onClose) => html`<${PauseDialog} paused=${paused} onClose=${onClose} onDone=${onChanged} />`;
  const button = html`<${Operations}>
    <${ChangeButton} needs="ALTER" icon=${paused ? 'play' : 'pause'} dialog=${dialog}>${paused ? 'Resume' : 'Pause'} balancer<//>
  <//>`;
  return html`<${Section} title="Balancer" note="balancer.mode is ${mode}" actions=${button}>
    ${hold && html`<${Notice} tone="warn">${hold}<//>`}
    ${waiting && html`<p>${waitText(waiting, timeMs)}</p>`}
    ${
      running + queued > 0 &&
      html`<${Stats} items=${stats} />
        <${Table} id="moves" label="Next moves" rows=${moves} rowKey=${rowKey} columns=${COLUMNS} />`
    }
    <p class="muted">On the command line: <code>barnabas cluster balance ${paused ? 'resume' : 'pause'}</code></p>
  <//>`;
}

function PauseDialog({ paused, ...dialog }) {
  const verb = paused ? 'Resume' : 'Pause';
  async function run() {
    await send('POST', `cluster/balancer/${verb.toLowerCase()}`);
    toast(paused ? 'The balancer is running again.' : 'The balancer is paused.');
  }
  return html`<${ActionDialog} title="${verb} the balancer" confirm=${verb} run=${run} ...${dialog}>
    <p>${paused ? 'The balancer starts moves again.' : 'The balancer starts no new moves until you resume it. Running moves continue.'}</p>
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
