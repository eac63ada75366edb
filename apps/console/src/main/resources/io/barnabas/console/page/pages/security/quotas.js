import {
  ActionDialog,
  Filter,
  FormRow,
  Loaded,
  Name,
  Notice,
  Page,
  SelectField,
  Table,
  TextField,
  Toolbar,
  format,
  html,
  send,
  toast,
  useApi,
  useOperations,
  useQuery,
} from '../../kit.js';
import { ChangeButton, Truncated, clientText, dialogsOf, useForm } from './parts.js';

const BYTES_HINT = 'Bytes per second, such as 10MiB.';
const QUOTAS = {
  producer_byte_rate: { title: 'Produce', text: format.byteRate, hint: BYTES_HINT },
  consumer_byte_rate: { title: 'Fetch', text: format.byteRate, hint: BYTES_HINT },
  request_percentage: {
    title: 'Request time',
    text: (value) => `${value}%`,
    hint: 'Percent of one thread.',
  },
  controller_mutation_rate: {
    title: 'Partition changes',
    text: (value) => `${value}/s`,
    hint: 'Created and deleted per second.',
  },
  connection_creation_rate: {
    title: 'New connections',
    text: (value) => `${value}/s`,
    hint: 'Connections per second.',
    isOfAddress: true,
  },
};
const PARTS = { user: 'User', 'client-id': 'Client id', ip: 'Address' };
const KINDS = [
  ['user', 'A user'],
  ['client-id', 'A client id'],
  ['user client-id', 'A client id of a user'],
  ['ip', 'An address'],
];

const valueText = (quota, value) =>
  value === null || value === undefined ? 'no limit' : (QUOTAS[quota]?.text ?? String)(value);
const entityName = (entity) =>
  entity
    .map(({ type, name }) => (typeof name === 'string' ? `${type} ${name}` : `default ${type}`))
    .join(', ');
const partText = ({ type, name }) => {
  const text = typeof name === 'string' ? html`<${Name} text=${name} />` : html`<i>default</i>`;
  return html`<span class="truncate"><span class="muted">${PARTS[type]}</span> ${text}</span>`;
};
const entityText = (entity) => html`<span class="inline">
  ${entity.map(partText)}
</span>`;

export function QuotasPage() {
  const [query] = useQuery();
  const list = useApi('quotas', { search: query.q }, { keep: true });
  const open = dialogsOf(list);
  // Changing quotas does not need Describe on the cluster, but without it the cluster reports no allowed operations.
  const needs = useOperations()?.length === 0 && list.data ? null : 'ALTER_CONFIGS';
  const columns = [
    {
      key: 'entity',
      title: 'For',
      wide: true,
      sort: ({ entity }) => entityName(entity),
      cell: ({ entity }) => entityText(entity),
    },
    ...Object.entries(QUOTAS).map(([key, { title, text }]) => ({
      key,
      title,
      numeric: true,
      sort: ({ quotas }) => (key in quotas ? Number(quotas[key]) : null),
      cell: ({ quotas }) =>
        key in quotas
          ? html`<span title="${key}=${quotas[key]}">${text(quotas[key])}</span>`
          : html`<span class="muted">–</span>`,
    })),
    {
      key: 'actions',
      title: html`<span class="visually-hidden">Actions</span>`,
      cell: (row) => html`<span class="row-actions">
        <${ChangeButton}
          needs=${needs}
          kind="quiet"
          label="Change the quotas of ${entityName(row.entity)}"
          onClick=${() => open(QuotaDialog, { row })}
        >Change<//>
        <${ChangeButton}
          needs=${needs}
          kind="quiet"
          label="Delete the quotas of ${entityName(row.entity)}"
          onClick=${() => open(DeleteDialog, { row })}
        >Delete<//>
      </span>`,
    },
  ];
  return html`<${Page}
    title="Quotas"
    note="Quotas apply per node. A default is for each user, client id or address without its own quota."
    actions=${html`<${ChangeButton} needs=${needs} kind="primary" icon="plus" onClick=${() => open(QuotaDialog)}>Set quotas<//>`}
  >
    <${Toolbar}><${Filter} label="Filter quotas" /><//>
    <${Loaded} from=${list}>
      ${({ entities, total }) => html`<${Truncated} shown=${entities.length} total=${total} />
        <${Table}
          label="Quotas"
          rows=${entities}
          rowKey=${({ entity }) => JSON.stringify(entity)}
          columns=${columns}
          empty=${query.q ? 'No quota matches the filter.' : 'There are no quotas.'}
        />`}
    <//>
  <//>`;
}

/** Shows the effect of `body`, which is {entity, set, remove}, and then makes that change. */
function ChangeDialog({ body, onChanged, ...dialog }) {
  return html`<${ActionDialog}
    ...${dialog}
    preview=${() => send('POST', 'quotas/effect', { body })}
    effect=${(effect) => html`<${Effect} body=${body} effect=${effect} />`}
    run=${({ state }) => send('PUT', 'quotas', { body: { ...body, state } })}
    onDone=${() => {
      toast(`Changed the quotas of ${entityName(body.entity)}.`);
      onChanged();
    }}
  />`;
}

function Effect({ body: { entity, set = {}, remove }, effect: { limits, total } }) {
  const isExceeded = ({ used, after }) => typeof after === 'number' && used > after;
  const line = (limit) => html`<li>
    ${clientText(limit.client)}: ${QUOTAS[limit.quota].title.toLowerCase()}${' '}
    ${valueText(limit.quota, limit.before)} → <b>${valueText(limit.quota, limit.after)}</b>
    ${limit.used > 0 && `, now at ${format.byteRate(limit.used)} over all nodes`}
  </li>`;
  return html`${limits.some(isExceeded) && html`<${Notice} tone="warn">Some clients now exceed a node's limit.<//>`}
    <div>
      <h3>${entityText(entity)}</h3>
      <ul class="plain-list">
        ${Object.entries(set).map(([quota, value]) => html`<li>Set <code>${quota}=${value}</code></li>`)}
        ${remove.map((quota) => html`<li>Remove <code>${quota}</code></li>`)}
      </ul>
    </div>
    ${total === 0 && html`<p>No connected client that you may see gets another limit.</p>`}
    ${total > 0 && html`<div><h3>Affected clients</h3><ul class="plain-list">${limits.map(line)}</ul></div>`}
    ${total > limits.length && html`<p>And ${format.number(total - limits.length)} more.</p>`}`;
}

function QuotaDialog({ row, ...dialog }) {
  const [values, field] = useForm({ kind: 'user', ...row?.quotas });
  const entity =
    row?.entity ??
    values.kind.split(' ').map((type) => ({ type, name: values[type] || undefined }));
  const offered = Object.keys(QUOTAS).filter(
    (key) => Boolean(QUOTAS[key].isOfAddress) === (entity[0].type === 'ip'),
  );
  const changed = offered
    .map((key) => [key, (values[key] ?? '').trim()])
    .filter(([key, value]) => value !== (row?.quotas[key] ?? ''));
  const body = {
    entity,
    set: Object.fromEntries(changed.filter(([, value]) => value)),
    remove: changed.filter(([, value]) => !value).map(([key]) => key),
  };
  const quotaField = (key) =>
    html`<${TextField} key=${key} label=${key} hint=${QUOTAS[key].hint} placeholder="No limit" ...${field(key)} />`;
  return html`<${ChangeDialog}
    title=${row ? 'Change the quotas' : 'Set quotas'}
    confirm="Save quotas"
    disabled=${changed.length === 0}
    body=${body}
    ...${dialog}
  >
    ${
      row
        ? html`<p>${entityText(entity)}</p>`
        : html`<${SelectField} label="For" options=${KINDS} ...${field('kind')} />
          <${FormRow}>${entity.map(
            ({ type }) => html`<${TextField}
            key=${type}
            label=${PARTS[type]}
            placeholder="Empty for the default"
            ...${field(type)}
          />`,
          )}<//>`
    }
    <${FormRow}>${offered.slice(0, 2).map(quotaField)}<//>
    ${offered.length > 2 && html`<${FormRow}>${offered.slice(2).map(quotaField)}<//>`}
  <//>`;
}

const DeleteDialog = ({ row: { entity, quotas }, ...dialog }) =>
  html`<${ChangeDialog}
    title="Delete the quotas"
    confirm="Delete quotas"
    danger
    body=${{ entity, remove: Object.keys(quotas) }}
    ...${dialog}
  />`;
