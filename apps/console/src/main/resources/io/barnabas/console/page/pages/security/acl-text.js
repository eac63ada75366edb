// Formats ACLs as readable text.
import { Name, html } from '../../kit.js';

const ON_ALL = ['describe', 'describe-configs', 'alter-configs'];

/** The operations that Kafka checks on each type of resource. */
export const RESOURCES = {
  TOPIC: { label: 'Topic', operations: ['read', 'write', 'create', 'delete', 'alter', ...ON_ALL] },
  GROUP: { label: 'Group', operations: ['read', 'delete', ...ON_ALL] },
  TRANSACTIONAL_ID: { label: 'Transactional id', operations: ['write', 'describe'] },
  CLUSTER: {
    label: 'Cluster',
    operations: ['create', 'alter', ...ON_ALL, 'cluster-action', 'idempotent-write'],
  },
  USER: { label: 'Token owner', operations: ['create-tokens', 'describe-tokens'] },
  DELEGATION_TOKEN: { label: 'Delegation token', operations: ['describe'] },
};

export function resourceText({ resourceType, resourceName, patternType }) {
  const type = RESOURCES[resourceType]?.label ?? resourceType;
  if (resourceType === 'CLUSTER') return type;
  const kind = patternType === 'PREFIXED' ? `${type} prefix` : type;
  return html`<span class="muted">${kind}</span> <${Name} text=${resourceName} />`;
}

export function aclText(acl) {
  const verb = acl.permission === 'deny' ? 'Deny' : 'Allow';
  return html`<b>${verb}</b> <${Name} text=${acl.principal} /> ${acl.operation} · ${resourceText(acl)}
    ${acl.host !== '*' && html` · from <${Name} text=${acl.host} />`}`;
}
