import { Status, format, html } from '../../kit.js';

/**
 * The style of a rebalancing group. No state or trend is green, because a stuck group is stable too, and a healthy
 * group's lag grows between commits.
 */
const REBALANCING = { tone: 'warn', icon: 'restart' };
const STATES = {
  Stable: { icon: 'play' },
  'Preparing rebalance': REBALANCING,
  'Completing rebalance': REBALANCING,
  Assigning: REBALANCING,
  Reconciling: REBALANCING,
};
const TRENDS = {
  GROWING: { icon: 'up' },
  SHRINKING: { icon: 'down' },
  STEADY: { icon: 'steady' },
};

/** Renders the state with the component in `as`, which is Status or Badge. */
export function GroupState({ state, as = Status }) {
  const words = format.words(state);
  return html`<${as} ...${STATES[words] ?? { icon: 'pause' }}>${words}<//>`;
}

/** The worst finding of a row. Its sentence is the tooltip. */
export function Health({ verdict, finding }) {
  if (finding) {
    const tone = finding.severity === 'ERROR' ? 'bad' : 'warn';
    return html`<span title=${finding.what}><${Status} tone=${tone}>${format.words(finding.cause)}<//></span>`;
  }
  return verdict === 'WELL'
    ? html`<${Status} tone="ok">No problem<//>`
    : html`<span title="The group's page says more."><${Status} icon="info">Cannot tell<//></span>`;
}

export function Trend({ trend }) {
  return trend
    ? html`<${Status} ...${TRENDS[trend.direction]}>${format.words(trend.direction)}<//>`
    : format.number(null);
}
