// Creates, grows and deletes topics.
import { ActionDialog, Facts, FormRow, GroupLink, Notice, TextArea, TextField, Warnings, format, get, href, html, send, toast, useApi, useState } from '../../kit.js';
import { ChangeButton } from './change-button.js';

const pathOf = (topic) => `topics/${encodeURIComponent(topic)}`;
const numberOf = (text) => (text === '' ? undefined : Number(text));

export const CreateTopic = () =>
  html`<${ChangeButton} kind="primary" icon="plus" dialog=${(onClose) => html`<${CreateDialog} onClose=${onClose} />`}>Create topic<//>`;

export const AddPartitions = ({ topic }) =>
  html`<${ChangeButton} needs="ALTER" dialog=${(onClose) => html`<${GrowDialog} topic=${topic} onClose=${onClose} />`}>Add partitions<//>`;

export const DeleteTopic = ({ topic }) =>
  html`<${ChangeButton} needs="DELETE" dialog=${(onClose) => html`<${DeleteDialog} topic=${topic} onClose=${onClose} />`}>Delete topic<//>`;

function parseSettings(text) {
  const pair = (line) => {
    const [, name, value] = /^\s*([^=\s]+)\s*=(.*)$/.exec(line) ?? [];
    if (!name) throw new Error(`"${line}" is not like NAME=VALUE.`);
    return [name, value.trim()];
  };
  return Object.fromEntries(text.split('\n').filter((line) => line.trim()).map(pair));
}

function CreateDialog({ onClose }) {
  const [form, setForm] = useState({ topic: '', partitions: '', replicas: '', settings: '' });
  const field = (name) => ({ value: form[name], onChange: (value) => setForm((last) => ({ ...last, [name]: value })) });
  async function create() {
    const body = { topic: form.topic.trim(), partitions: numberOf(form.partitions), replicas: numberOf(form.replicas), settings: parseSettings(form.settings) };
    return send('POST', 'topics', { body });
  }
  function summary({ topic, partitions, replicas }) {
    const numbers = [partitions && format.count(partitions, 'partition'), replicas && format.count(replicas, 'replica')].filter(Boolean).join(', ');
    return `Created ${topic}${numbers && `: ${numbers}`}.`;
  }
  const outcome = (created) =>
    created.warnings.length > 0 &&
    html`<${Notice} tone="ok">${summary(created)}<//>
      <${Warnings} texts=${created.warnings} />
      <p class="muted">You can correct a setting in the topic's tab Settings.</p>`;
  return html`<${ActionDialog}
    title="Create a topic"
    confirm="Create"
    disabled=${!form.topic.trim()}
    run=${create}
    onDone=${(created) => created.warnings.length === 0 && toast(summary(created))}
    outcome=${outcome}
    next=${({ topic }) => href(['topics', topic])}
    onClose=${onClose}
  >
    <${TextField} label="Name" hint="Letters, digits, dots, hyphens and underscores." ...${field('topic')} />
    <${FormRow}>
      <${TextField} label="Partitions" type="number" min="1" placeholder="The cluster's default" ...${field('partitions')} />
      <${TextField} label="Replication factor" type="number" min="1" placeholder="The cluster's default" ...${field('replicas')} />
    <//>
    <${TextArea} label="Settings" rows="3" placeholder="retention.ms=7d" hint="Optional. One NAME=VALUE on each line." ...${field('settings')} />
  <//>`;
}

function GrowDialog({ topic, onClose }) {
  const [total, setTotal] = useState('');
  const now = useApi(pathOf(topic), { limit: 1 }).data?.topic?.partitions.total;
  async function grow() {
    const { partitions } = await send('POST', `${pathOf(topic)}/partitions`, { body: { partitions: Number(total) } });
    toast(`${topic} has ${format.count(partitions, 'partition')} now.`);
  }
  return html`<${ActionDialog} title="Add partitions to ${topic}" confirm="Add partitions" disabled=${!total} run=${grow} onClose=${onClose}>
    <${TextField} label="New total of partitions" hint=${now && `The topic has ${format.count(now, 'partition')} now.`} type="number" min=${Number(now ?? 1) + 1} value=${total} onChange=${setTotal} />
    <${Notice} tone="warn">Records with keys may then go to other partitions than before. Partitions cannot be removed again.<//>
  <//>`;
}

function DeleteDialog({ topic, onClose }) {
  async function remove({ id, state }) {
    await send('DELETE', pathOf(topic), { params: { id, state } });
    toast(`Deleted ${topic}.`);
  }
  return html`<${ActionDialog}
    title="Delete ${topic}"
    confirm="Delete permanently"
    danger
    typeToConfirm=${topic}
    preview=${() => get(`${pathOf(topic)}/deletion`)}
    effect=${(plan) => html`<${Loss} plan=${plan} />`}
    run=${remove}
    next=${() => href(['topics'])}
    onClose=${onClose}
  />`;
}

function Loss({ plan }) {
  const more = plan.groupCount - plan.groups.length;
  const groups = html`<span class="inline">
    ${plan.groups.map((group) => html`<${GroupLink} key=${group} group=${group} />`)}${more > 0 && `and ${format.number(more)} more`}
  </span>`;
  const facts = [
    ['Records', plan.offsets === '0' ? '0' : `up to ${format.number(plan.offsets)}`],
    ['Size of one replica', plan.bytes === null ? 'needs Describe on the cluster' : format.bytes(plan.bytes)],
    ['Partitions', format.number(plan.partitions)],
    ['Groups that read it', plan.groupCount > 0 ? groups : 'none that you may see'],
  ];
  return html`<${Notice} tone="warn">All its records and the groups' offsets for it will be deleted. This cannot be undone.<//>
    <${Warnings} texts=${plan.warnings} />
    <${Facts} items=${facts} />
    ${plan.recentOffsets !== '0' && html`<p>Producers are writing to it: up to ${format.count(plan.recentOffsets, 'record')} in the last minute. Later ones are deleted too.</p>`}
    ${plan.unknownPartitions > 0 && html`<p>The counts leave out ${format.count(plan.unknownPartitions, 'partition')} without a leader.</p>`}
    ${plan.mayHaveMoreGroups && html`<p>A coordinator did not respond, so more groups may read it.</p>`}`;
}
