import {
  ActionDialog,
  CheckField,
  FormRow,
  Name,
  Notice,
  SelectField,
  TextField,
  format,
  get,
  html,
  send,
  toast,
  useState,
} from '../../kit.js';
import { RESOURCES, aclText } from './acl-text.js';
import { clientText, useForm } from './parts.js';

const CLUSTER_NAME = 'kafka-cluster';
const HOST_HINT = 'An address, a range such as 10.0.0.0/8, or * for any.';
const LOCK_OUT =
  'After this change you can no longer manage ACLs. Another administrator would have to undo it.';
const NO_SETTINGS =
  "You may not read the nodes' settings, or an authorizer plug-in decides. So this counts only ACLs.";
const NAME_HINT = 'As an exact name, * means all.';
const NEW_ACL = {
  principal: '',
  permission: 'allow',
  resourceType: 'TOPIC',
  resourceName: '',
  patternType: 'LITERAL',
  host: '*',
};

const PROGRAMS = {
  connect: { label: 'Kafka Connect', name: 'group.id', usual: 'connect-cluster' },
  streams: { label: 'Kafka Streams', name: 'application.id' },
  'mirror-source': { label: 'MirrorMaker 2, at the source', name: 'Alias of the target cluster' },
  'mirror-target': { label: 'MirrorMaker 2, at the target', name: 'Alias of the source cluster' },
  'schema-registry': { label: 'Schema Registry', name: 'Group', usual: 'schema-registry' },
  console: { label: 'A read-only console', name: 'Topic', usual: '*' },
};

/** Shows the effect of `change()`, which gives {create, delete}, and then makes that change. */
function ChangeDialog({ change, onChanged, ...dialog }) {
  const [{ locksOut, takesAway }, setRisk] = useState({});
  async function preview() {
    const body = await change();
    const effect = await send('POST', 'acls/effect', { body });
    setRisk({
      locksOut: effect.locksOutCaller,
      takesAway: effect.locksOutCaller || effect.losses.length > 0,
    });
    return { body, effect };
  }
  return html`<${ActionDialog}
    danger=${takesAway}
    ...${dialog}
    preview=${preview}
    effect=${({ effect }) => html`<${Effect} effect=${effect} />`}
    typeToConfirm=${locksOut ? 'lock me out' : undefined}
    run=${({ body, effect }) => send('POST', 'acls', { body: { ...body, force: effect.locksOutCaller, state: effect.state } })}
    onDone=${({ created, deleted }) => {
      toast(
        [
          created.length > 0 && `Created ${format.count(created.length, 'ACL')}.`,
          deleted.length > 0 && `Deleted ${format.count(deleted.length, 'ACL')}.`,
        ]
          .filter(Boolean)
          .join(' ') || 'Nothing has changed.',
      );
      onChanged();
    }}
  />`;
}

function Effect({
  effect: {
    created,
    deleted,
    losses,
    deniedClients,
    locksOutCaller,
    enforced,
    knowsSettings,
    truncated,
  },
}) {
  const list = (title, items, text) =>
    items.length > 0 &&
    html`<div><h3>${title}</h3><ul class="plain-list">${items.map((item) => html`<li>${text(item)}</li>`)}</ul></div>`;
  const loss = ({ principal, host, resource, operations }) =>
    html`<b><${Name} text=${principal === 'User:*' ? 'Every other user' : principal} /></b>
      ${host !== '*' && ` at ${host}`}: ${format.list(operations)} on <${Name} text=${resource} />`;
  const denied = ({ key, operation, topic }) =>
    html`${clientText(key)} ${operation === 'write' ? 'produces to' : 'fetches from'} <${Name} text=${topic} />`;
  return html`${locksOutCaller && html`<${Notice} tone="bad">${LOCK_OUT}<//>`}
    ${enforced && deniedClients.length > 0 && html`<${Notice} tone="warn">Connected clients would be denied.<//>`}
    ${list('To create', created, aclText)} ${list('To delete', deleted, aclText)}
    ${created.length + deleted.length === 0 && html`<p>The ACLs are already like this.</p>`}
    ${list(enforced ? 'No longer allowed' : 'No longer allowed, once ACLs are enforced', losses, loss)}
    ${list('Affected clients', deniedClients, denied)}
    ${truncated && html`<p>There are more than are listed.</p>`}
    ${losses.length + deniedClients.length === 0 && html`<p>No principal loses an operation.</p>`}
    ${!knowsSettings && html`<p class="muted">${NO_SETTINGS}</p>`}`;
}

/** Creates ACLs, one for each operation. With `acl`, they replace that one. */
export function AclDialog({ acl, ...dialog }) {
  const { operation: first, ...initial } = acl ?? NEW_ACL;
  const [values, field] = useForm(initial);
  const [chosen, setChosen] = useState(acl ? [first] : []);
  const offered = [
    ...new Set([
      ...RESOURCES[values.resourceType].operations,
      'all',
      ...(values.resourceType === acl?.resourceType ? [first] : []),
    ]),
  ];
  const operations = offered.filter((each) => chosen.includes(each));
  const isCluster = values.resourceType === 'CLUSTER';
  const resource = isCluster ? { resourceName: CLUSTER_NAME, patternType: 'LITERAL' } : {};
  const create = operations.map((operation) => ({ ...values, ...resource, operation }));
  const nameHint =
    values.resourceType === 'USER' ? `A principal such as User:alice. ${NAME_HINT}` : NAME_HINT;
  const toggle = (operation) => (isOn) =>
    setChosen((last) => (isOn ? [...last, operation] : last.filter((each) => each !== operation)));
  return html`<${ChangeDialog}
    title=${acl ? 'Change the ACL' : 'Create ACLs'}
    confirm=${acl ? 'Change ACL' : 'Create'}
    disabled=${!values.principal || operations.length === 0 || !(isCluster || values.resourceName)}
    change=${() => ({ create, delete: acl ? [acl] : [] })}
    ...${dialog}
  >
    <${FormRow}>
      <${TextField} label="User" hint="A name or a principal; * means all." ...${field('principal')} />
      <${SelectField} label="Permission" options=${[
        ['allow', 'Allow'],
        ['deny', 'Deny'],
      ]} ...${field('permission')} />
    <//>
    <${FormRow}>
      <${SelectField}
        label="Resource"
        options=${Object.entries(RESOURCES).map(([type, { label }]) => [type, label])}
        ...${field('resourceType')}
      />
      ${
        !isCluster &&
        html`<${SelectField} label="Match" options=${[
          ['LITERAL', 'Exact name'],
          ['PREFIXED', 'Prefix'],
        ]} ...${field('patternType')} />`
      }
    <//>
    ${
      !isCluster && html`<${TextField} label="Name" hint=${nameHint} ...${field('resourceName')} />`
    }
    <fieldset class="choices">
      <legend>Operations</legend>
      ${offered.map(
        (each) => html`<${CheckField}
        key=${each}
        label=${each}
        value=${operations.includes(each)}
        onChange=${toggle(each)}
      />`,
      )}
    </fieldset>
    <${TextField} label="From" hint=${HOST_HINT} ...${field('host')} />
  <//>`;
}

export const DeleteAclDialog = ({ acl, ...dialog }) =>
  html`<${ChangeDialog}
    title="Delete the ACL"
    confirm="Delete ACL"
    danger
    change=${() => ({ delete: [acl] })}
    ...${dialog}
  />`;

export function PresetDialog(dialog) {
  const [{ program, user, name, host }, field] = useForm({
    program: 'connect',
    user: '',
    name: '',
    host: '*',
  });
  const { name: label, usual } = PROGRAMS[program];
  const change = async () => ({
    create: (await get('acls/preset', { program, user, host, name: name || undefined })).acls,
  });
  return html`<${ChangeDialog}
    title="Grant to a program"
    confirm="Create"
    disabled=${!user || !(name || usual)}
    change=${change}
    ...${dialog}
  >
    <p class="muted">Allows what the program needs for its own topics, groups and transactions.</p>
    <p class="muted">The topics that it processes need further ACLs.</p>
    <${SelectField}
      label="Program"
      options=${Object.entries(PROGRAMS).map(([value, each]) => [value, each.label])}
      ...${field('program')}
    />
    <${FormRow}>
      <${TextField} label="User" ...${field('user')} />
      <${TextField} label=${label} placeholder=${usual} ...${field('name')} />
    <//>
    <${TextField} label="From" hint=${HOST_HINT} ...${field('host')} />
  <//>`;
}
