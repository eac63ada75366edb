// What the pages of the cluster and of a node have in common.
import { Badge, Meter, Status, format, html } from '../../kit.js';

const STATES = {
  OK: { tone: 'ok', name: 'Running' },
  FENCED: { tone: 'bad', name: 'Fenced' },
  SILENT: { tone: 'warn', name: 'Not responding' },
};
const NEARLY_FULL = 0.85;

/** Renders the state with the component in `as`, which is Status or Badge. */
export function NodeState({ node: { state }, as = Status }) {
  const { tone, name } = STATES[state] ?? { name: format.words(state) };
  return html`<${as} tone=${tone}>${name}<//>`;
}

export const Maintenance = ({ node: { node }, balancer }) =>
  balancer?.maintenance.some((each) => each.node === node) && html`<${Badge} tone="info">Maintenance<//>`;

export function rolesOf({ node, broker, voter }, activeController) {
  const roles = [broker && 'broker', node === activeController ? 'active controller' : voter && 'voter'];
  return format.words(roles.filter(Boolean).join(', '));
}

export function DiskUse({ disk: { directory, state, totalBytes, usableBytes } }) {
  if (state !== 'OK') return html`<${Status} tone="bad">${format.words(state)}<//>`;
  if (totalBytes === null || usableBytes === null) return format.bytes(null);
  const used = 1 - Number(usableBytes) / Number(totalBytes);
  return html`<span class="status disk-use" title=${directory}>
    <${Meter} label="Used" value=${used} tone=${used > NEARLY_FULL ? 'warn' : undefined} /><span class="muted">
      ${format.bytes(usableBytes)} free
    </span>
  </span>`;
}

export const rateStats = (rates) => [
  { label: 'Records in', value: format.rate(rates?.recordsInPerSecond) },
  { label: 'Bytes in', value: format.byteRate(rates?.bytesInPerSecond) },
  { label: 'Bytes out', value: format.byteRate(rates?.bytesOutPerSecond) },
];
