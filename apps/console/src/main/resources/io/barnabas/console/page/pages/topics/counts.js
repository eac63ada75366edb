import { Badge, format, html } from '../../kit.js';

/** The kinds of problems in PartitionCounts. These change far less often than the counts. */
export const problemsOf = (counts) => ['offline', 'underMinIsr', 'underReplicated'].filter((key) => counts?.[key] > 0);

/** The state of some partitions, from the API's PartitionCounts. `as` is Badge or Status. */
export function PartitionStates({ counts: { offline, underMinIsr, underReplicated, reassigning }, as = Badge }) {
  const states = [
    [offline, 'bad', 'offline'],
    [underMinIsr, 'bad', 'under min ISR'],
    [underReplicated, 'warn', 'under-replicated'],
    [reassigning, 'info', 'reassigning'],
  ].filter(([count]) => count > 0);
  if (states.length === 0) return html`<${as} tone="ok">In sync<//>`;
  return html`<span class="inline">
    ${states.map(([count, tone, name]) => html`<${as} key=${name} tone=${tone}>${format.number(count)} ${name}<//>`)}
  </span>`;
}
