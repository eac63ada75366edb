import { Status, format, html } from '../../kit.js';

const REBALANCING = { tone: 'warn', icon: 'restart' };
const STATES = {
  Stable: { tone: 'ok' },
  'Preparing rebalance': REBALANCING,
  'Completing rebalance': REBALANCING,
  Assigning: REBALANCING,
  Reconciling: REBALANCING,
};
const TRENDS = {
  GROWING: { tone: 'warn', icon: 'up' },
  SHRINKING: { tone: 'ok', icon: 'down' },
  STEADY: { icon: 'steady' },
};

/** `as` is Status or Badge. */
export function GroupState({ state, as = Status }) {
  const words = format.words(state);
  return html`<${as} ...${STATES[words] ?? { icon: 'pause' }}>${words}<//>`;
}

export function Trend({ trend }) {
  return trend
    ? html`<${Status} ...${TRENDS[trend.direction]}>${format.words(trend.direction)}<//>`
    : format.number(null);
}
