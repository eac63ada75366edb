// Resets the offsets of a group.
import { ActionDialog, FormRow, Notice, SelectField, Table, TextField, Warnings, big, format, html, send, toast, ungrouped, useState } from '../../kit.js';
import { ChangeButton } from './change-button.js';

const TARGETS = [['beginning', 'The beginning'], ['end', 'The end'], ['time', 'A time'], ['offset', 'An offset'], ['shift', 'A shift']];

/** For each kind of reset target: its input field, and the conversion of its text to the request's keys. */
const AMOUNTS = {
  time: { field: { label: 'Time', hint: `In ${format.zone}.`, type: 'datetime-local', step: 1 }, keys: (text) => ({ to: new Date(text).toJSON() }) },
  offset: { field: { label: 'Offset', pattern: '\\d+|[1-9]\\d{0,2}(,\\d{3})+', inputmode: 'numeric' }, keys: (text) => ({ to: ungrouped(text) }) },
  shift: { field: { label: 'Offsets to add', pattern: '-?\\d+', placeholder: '-100 repeats 100' }, keys: (text) => ({ shiftBy: text }) },
};

const counted = (key, title) => ({ key, title, numeric: true, cell: (row) => format.number(row[key]) });
const COLUMNS = [
  { key: 'partition', title: 'Partition', cell: (row) => `${row.topic}-${row.partition}` },
  counted('committed', 'Now'),
  counted('then', 'Then'),
  counted('end', 'End'),
  counted('skipped', 'Skips'),
  counted('repeated', 'Repeats'),
];

export const ResetOffsets = ({ group }) =>
  html`<${ChangeButton} needs="READ" icon="restart" dialog=${(onClose) => html`<${ResetDialog} group=${group} onClose=${onClose} />`}>Reset offsets<//>`;

function ResetDialog({ group, onClose }) {
  const [target, setTarget] = useState('beginning');
  const [text, setText] = useState('');
  const [topics, setTopics] = useState('');
  const amount = AMOUNTS[target];
  const preview = () => send('POST', 'offset-resets/preview', { body: { group, topics: topics.match(/\S+/g) ?? [], ...(amount?.keys(text) ?? { to: target }) } });
  async function reset(plan) {
    await send('POST', 'offset-resets', { body: plan });
    toast(`Reset the offsets of ${format.count(plan.partitions.length, 'partition')}.`);
  }
  return html`<${ActionDialog}
    title="Reset the offsets of ${group}"
    confirm="Reset offsets"
    danger
    wide
    disabled=${amount && !text}
    preview=${preview}
    effect=${(plan) => html`<${Warnings} texts=${plan.warnings} /><${Moves} moves=${plan.partitions} />`}
    run=${reset}
    onClose=${onClose}
  >
    <${FormRow}>
      <${SelectField} label="Move to" options=${TARGETS} value=${target} onChange=${(next) => (setTarget(next), setText(''))} />
      ${amount && html`<${TextField} key=${target} value=${text} onChange=${setText} ...${amount.field} />`}
    <//>
    <${TextField} label="Topics" placeholder=${target === 'shift' ? 'All partitions with a committed offset' : "All partitions of the group's topics"} hint="Separated by spaces. orders:0,3 names two partitions." value=${topics} onChange=${setTopics} />
    <p class="muted">Stop the group's members first. An offset outside the log becomes its start or its end.</p>
  <//>`;
}

function Moves({ moves }) {
  const sum = (key) => String(moves.reduce((total, move) => total + big(move[key]), 0n));
  const effects = [
    sum('skipped') !== '0' && `skips up to ${format.count(sum('skipped'), 'record')}`,
    sum('repeated') !== '0' && `reads up to ${format.count(sum('repeated'), 'record')} again`,
  ].filter(Boolean);
  return html`<${Notice} tone=${effects.length > 0 ? 'warn' : 'info'}>The group ${format.list(effects) || 'neither skips nor repeats records'}.<//>
    <${Table} id="reset" label="New offsets" rows=${moves} rowKey=${(move) => `${move.topic}-${move.partition}`} columns=${COLUMNS} pageSize=${10} />`;
}
