// Deletes a group, and redrives a queue.
import { ActionDialog, CheckField, Facts, Notice, Table, TextField, TopicLink, Warnings, big, format, get, href, html, send, toast, useEffect, useRef, useState } from '../../kit.js';
import { ChangeButton } from './change-button.js';

const SHOWN_TOPICS = 20;
const SHOWN_LETTERS = 5;

export const DeleteGroup = ({ group }) =>
  html`<${ChangeButton} needs="DELETE" dialog=${(onClose) => html`<${DeleteDialog} group=${group} onClose=${onClose} />`}>Delete group<//>`;

function DeleteDialog({ group, onClose }) {
  async function remove({ state }) {
    await send('DELETE', 'group', { params: { group, state } });
    toast(`Deleted ${group}.`);
  }
  return html`<${ActionDialog}
    title="Delete ${group}"
    confirm="Delete permanently"
    danger
    preview=${() => get('group/deletion', { group })}
    effect=${(plan) => html`<${Loss} plan=${plan} />`}
    run=${remove}
    next=${() => href(['groups'])}
    onClose=${onClose}
  />`;
}

function Loss({ plan: { share, topics, partitions, lag, pendingDeadLetters, warnings } }) {
  const more = topics.length - SHOWN_TOPICS;
  const links = html`<span class="inline">
    ${topics.slice(0, SHOWN_TOPICS).map((topic) => html`<${TopicLink} key=${topic} topic=${topic} />`)}${more > 0 && `and ${format.number(more)} more`}
  </span>`;
  const facts = [
    ['Topics', topics.length > 0 ? links : 'none that you may see'],
    ['Partitions', format.number(partitions)],
    [share ? 'Unfinished records' : 'Lag', format.number(lag)],
    pendingDeadLetters !== '0' && ['Dead letters that are dropped', format.number(pendingDeadLetters)],
  ];
  return html`<${Warnings} texts=${warnings} />
    <${Notice} tone="warn">
      Its offsets will be deleted, and this cannot be undone. New members begin where ${share ? 'share.auto.offset.reset' : 'auto.offset.reset'} says, so they may skip or repeat records.
    <//>
    <${Facts} items=${facts} />`;
}

export const Redrive = ({ group, view }) =>
  view.queue?.deadLetterTopic &&
  html`<${ChangeButton} dialog=${(onClose) => html`<${RedriveDialog} group=${group} onClose=${onClose} />`}>Redrive<//>`;

const placeOf = ({ topic, partition, offset }) => `${topic}-${partition}, offset ${format.number(offset)}`;
const stopText = (stop) => `The redrive stops at ${placeOf(stop)}. ${stop.reason}`;

function RedriveDialog({ group, onClose }) {
  const [compacted, setCompacted] = useState(false);
  const [trustedText, setTrustedText] = useState('');
  const trusted = trustedText.split(/[\s,]+/).filter(Boolean);
  const [progress, setProgress] = useState(null);
  const isStopped = useRef(false);
  useEffect(() => () => (isStopped.current = true), []);
  async function redrive({ topicId, ranges }) {
    let [left, sent, skipped] = [ranges, 0n, 0n];
    const stops = [];
    isStopped.current = false;
    const summary = () => `Sent ${format.count(sent, 'record')} back${skipped > 0n ? `, and skipped ${format.number(skipped)}` : ''}.`;
    try {
      while (left.length > 0 && !isStopped.current) {
        setProgress(sent);
        const step = await send('POST', 'redrives', { body: { group, compacted, trusted, topicId, ranges: left } });
        [left, sent, skipped] = [step.ranges, sent + big(step.redrive.records), skipped + big(step.redrive.skipped)];
        stops.push(...step.redrive.stops.map(stopText));
      }
    } catch (error) {
      stops.push(error.message);
    }
    setProgress(null);
    if (left.length > 0 && isStopped.current) stops.push('The redrive was stopped. The next one continues from there.');
    if (stops.length > 0) throw new Error([sent > 0n && summary(), ...stops].filter(Boolean).join(' '));
    toast(summary());
  }
  const effect = (plan) => html`<${Letters} plan=${plan} />
    ${progress !== null && html`<p>Sending: ${format.number(progress)} so far. Stop ends it within seconds.</p>`}`;
  return html`<${ActionDialog}
    title="Redrive the dead letters of ${group}"
    confirm="Send back"
    wide
    preview=${() => send('POST', 'redrives/preview', { body: { group, compacted, trusted } })}
    effect=${effect}
    isEmpty=${(plan) => plan.ranges.length === 0}
    run=${redrive}
    onStop=${() => (isStopped.current = true)}
    onClose=${onClose}
  >
    <p class="muted">Appends each dead letter that no earlier redrive has passed to its source partition again. It deletes nothing.</p>
    <${CheckField} label="Allow compacted topics" hint="There, an old record replaces the newer value of its key." value=${compacted} onChange=${setCompacted} />
    <${TextField} label="Trusted source topics" hint="Optional. Dead letters go to these topics even if they could be forged." value=${trustedText} onChange=${setTrustedText} />
  <//>`;
}

const COLUMNS = [
  { key: 'partition', title: 'Partition', cell: (row) => `${row.topic}-${row.partition}` },
  { key: 'records', title: 'Records', numeric: true, cell: (row) => format.number(row.records) },
];

function Letters({ plan: { uncounted, redrive } }) {
  const { deadLetterTopic, records, unchecked, partitions, skipped, firstSkipped, stops } = redrive;
  const sent = records === '0'
    ? `No record from ${deadLetterTopic} is sent back.`
    : `This sends back ${format.count(records, 'record')} from ${deadLetterTopic}. All groups of the source topics get them again.`;
  return html`<${Notice} tone=${records === '0' ? 'info' : 'warn'}>${sent}<//>
    ${partitions.length > 0 && html`<${Table} id="redrive" label="Source partitions" rows=${partitions} columns=${COLUMNS} pageSize=${10} />`}
    ${stops.slice(0, SHOWN_LETTERS).map((stop) => html`<${Notice} tone="warn">${stopText(stop)}<//>`)}
    ${skipped !== '0' && html`<div>
      <p>${format.count(skipped, 'dead letter')} cannot be restored, and the next redrive passes over ${skipped === '1' ? 'it' : 'them'} too:</p>
      ${firstSkipped.slice(0, SHOWN_LETTERS).map((each) => html`<p class="muted">${placeOf(each)}: ${each.reason}</p>`)}
    </div>`}
    ${unchecked !== '0' && html`<p>${format.count(unchecked, 'record')} could not be checked for an aborted transaction.</p>`}
    ${uncounted !== '0' && html`<p>There was no time to count ${format.count(uncounted, 'further offset')}. Redrive again for those.</p>`}`;
}
