// Deletes the oldest records of a topic, or all of them.
import { ActionDialog, FormRow, Notice, SelectField, Table, TextField, big, format, html, send, toast, ungrouped, useState } from '../../kit.js';
import { ChangeButton } from './change-button.js';

const TARGETS = [['end', 'All records'], ['time', 'Before a time'], ['offset', 'Before an offset']];

/** For each kind of trim target: its input field, and the conversion of its text to a log position. */
const AMOUNTS = {
  time: { field: { label: 'Time', hint: `In ${format.zone}.`, type: 'datetime-local', step: 1 }, before: (text) => new Date(text).toJSON() },
  offset: { field: { label: 'Offset', pattern: '\\d+|[1-9]\\d{0,2}(,\\d{3})+', inputmode: 'numeric' }, before: ungrouped },
};

const counted = (key, title, count = (row) => row[key]) => ({ key, title, numeric: true, cell: (row) => format.number(count(row)) });
const COLUMNS = [
  { key: 'partition', title: 'Partition' },
  counted('deleted', 'Deletes', (row) => big(row.then) - big(row.start)),
  counted('kept', 'Keeps', (row) => big(row.end) - big(row.then)),
  counted('then', 'New start'),
];

export const TrimTopic = ({ topic }) =>
  html`<${ChangeButton} needs="DELETE" dialog=${(onClose) => html`<${TrimDialog} topic=${topic} onClose=${onClose} />`}>Delete records<//>`;

function TrimDialog({ topic, onClose }) {
  const [target, setTarget] = useState('end');
  const [text, setText] = useState('');
  const [partitions, setPartitions] = useState('');
  const amount = AMOUNTS[target];
  const path = `topics/${encodeURIComponent(topic)}/trim`;
  const preview = () => send('POST', `${path}/preview`, { body: { before: amount ? amount.before(text) : target, partitions: partitions.match(/[^\s,]+/g) ?? [] } });
  async function trim(plan) {
    const { offsets } = await send('POST', path, { body: { id: plan.id, partitions: plan.partitions } });
    toast(offsets === '0' ? 'The records had already been deleted.' : `Deleted up to ${format.count(offsets, 'record')} of ${topic}.`);
  }
  return html`<${ActionDialog}
    title="Delete records of ${topic}"
    confirm="Delete permanently"
    danger
    wide
    typeToConfirm=${topic}
    disabled=${amount && !text}
    preview=${preview}
    effect=${(plan) => html`<${Cuts} plan=${plan} />`}
    isEmpty=${(plan) => plan.offsets === '0'}
    run=${trim}
    onClose=${onClose}
  >
    <${FormRow}>
      <${SelectField} label="Delete" options=${TARGETS} value=${target} onChange=${(next) => (setTarget(next), setText(''))} />
      ${amount && html`<${TextField} key=${target} value=${text} onChange=${setText} ...${amount.field} />`}
    <//>
    <${TextField} label="Partitions" placeholder="All, or 0, 3" value=${partitions} onChange=${setPartitions} />
    <p class="muted">The topic, its settings and the groups' offsets stay.</p>
  <//>`;
}

function Cuts({ plan: { offsets, partitions } }) {
  const all = String(partitions.reduce((total, each) => total + big(each.end) - big(each.start), 0n));
  const loss = `Up to ${format.number(offsets)} of ${format.count(all, 'record')} will be deleted. Groups that have not read them never will. This cannot be undone.`;
  return html`<${Notice} tone=${offsets === '0' ? 'info' : 'warn'}>${offsets === '0' ? 'No record will be deleted.' : loss}<//>
    <${Table} id="trim" label="New start offsets" rows=${partitions} rowKey="partition" columns=${COLUMNS} pageSize=${10} />`;
}
