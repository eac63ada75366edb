// The tab "Settings" of a topic.
import {
  ActionDialog, Badge, CheckField, Facts, Filter, Loaded, Table, TextField, Toolbar, Warnings,
  format, html, matches, send, toast, useApi, useQuery, useState,
} from '../../kit.js';
import { ChangeButton } from './change-button.js';

const POLL_MS = 10_000;
const RETENTION_SETTINGS = ['retention.ms', 'retention.bytes', 'cleanup.policy'];
const NO_LIMIT = '9223372036854775807';

const pathOf = (topic) => `topics/${encodeURIComponent(topic)}/settings`;

/** Renders a setting's exact value, with a readable form where the digits alone are hard to read. */
export function Value({ setting, value }) {
  const unit = setting.endsWith('.ms') ? format.duration : setting.endsWith('.bytes') ? format.bytes : null;
  const meaning = value === NO_LIMIT ? 'no limit' : unit && /^\d{4,}$/.test(value) && unit(value);
  return html`<span class="inline"><span class="mono nowrap">${value || html`<span class="muted">empty</span>`}</span>${meaning && html`<small class="muted nowrap">${meaning}</small>`}</span>`;
}

export function TopicSettings({ topic }) {
  const [query, setQuery] = useQuery();
  const view = useApi(pathOf(topic), {}, { everyMs: POLL_MS });
  const edit = (row) => (onClose) => html`<${EditDialog} topic=${topic} row=${row} onClose=${onClose} onDone=${view.reload} />`;
  const columns = [
    { key: 'setting', title: 'Setting', sort: true, cell: (row) => html`<span class="mono nowrap">${row.setting}</span>` },
    { key: 'value', title: 'Value', cell: (row) => html`<${Value} ...${row} />` },
    { key: 'from', title: 'Set by', sort: true, cell: (row) => (row.from === 'default' ? html`<span class="muted">default</span>` : html`<${Badge} tone=${row.own ? 'info' : undefined} icon=${null}>${row.from}<//>`) },
    { key: 'defaultValue', title: 'Default', cell: (row) => row.value === row.defaultValue ? html`<span class="muted">same</span>` : html`<${Value} setting=${row.setting} value=${row.defaultValue} />` },
    { key: 'description', title: 'Description', wide: true },
    { key: 'edit', title: html`<span class="visually-hidden">Edit</span>`, cell: (row) => html`<${ChangeButton} needs="ALTER_CONFIGS" label="Edit ${row.setting}" dialog=${edit(row)}>Edit<//>` },
  ];
  const isShown = (row) => (row.own || query.own !== 'true') && matches(query.q, row.setting, row.description);
  return html`<div class="stack settings">
    <${Toolbar}>
      <${Filter} label="Filter settings" />
      <${CheckField} label="Only the topic's own" value=${query.own === 'true'} onChange=${(own) => setQuery({ own })} />
    <//>
    <${Loaded} from=${view}>
      ${({ settings }) =>
        html`<${Table} label="Settings" rows=${settings.filter(isShown).toSorted((a, b) => b.own - a.own)} rowKey="setting" columns=${columns} empty="No setting matches." />`}
    <//>
  </div>`;
}

function EditDialog({ topic, row, onClose, onDone }) {
  const { setting } = row;
  const [value, setValue] = useState(row.value);
  const [isUnset, setUnset] = useState(false);
  const [isRisky, setRisky] = useState(false);
  const hint = setting.endsWith('.ms') ? 'Milliseconds, or a duration such as 12h or 7d.' : setting.endsWith('.bytes') && 'Bytes, or a size such as 10GiB.';
  async function preview() {
    const plan = await send('POST', `${pathOf(topic)}/preview`, { body: isUnset ? { unset: [setting] } : { set: { [setting]: value.trim() } } });
    setRisky(plan.losses.length + plan.warnings.length > 0);
    return plan;
  }
  async function apply({ id, changes, state }) {
    await send('POST', pathOf(topic), { body: { id, changes, state } });
    toast(`Changed ${setting} of ${topic}.`);
  }
  const effect = ({ changes: [change], losses, warnings }) => html`
    <${Facts} items=${[['Now', html`<${Value} setting=${setting} value=${change.before} />`], ['Then', html`<${Value} setting=${setting} value=${change.after} />`]]} />
    <${Warnings} texts=${[...losses, ...warnings]} />
    ${losses.length === 0 && RETENTION_SETTINGS.includes(setting) && html`<p class="muted">The topic keeps at least the records that it keeps now.</p>`}`;
  return html`<${ActionDialog} title="Change ${setting}" confirm="Apply" danger=${isRisky} preview=${preview} effect=${effect} run=${apply} onClose=${onClose} onDone=${onDone}>
    <p class="muted">${row.description}</p>
    <${TextField} label="Value" hint=${hint} value=${isUnset ? row.inherited : value} onChange=${setValue} disabled=${isUnset} />
    ${row.own && html`<${CheckField} label="Remove the topic's own value" value=${isUnset} onChange=${setUnset} />`}
  <//>`;
}
