import { html, useEffect, useRef, useState } from '../vendor/preact.js';
import { useApi } from '../core/api.js';
import { href } from '../core/router.js';
import { Icon } from './icon.js';
import { Name } from './name.js';
import { Loaded } from './loaded.js';
import { Ago, Badge, Code, Status } from './text.js';

const SEVERITIES = {
  ERROR: { tone: 'bad', name: 'Error' },
  WARNING: { tone: 'warn', name: 'Warning' },
  NOTE: { tone: 'info', name: 'Note' },
};
const FIRST_FINDINGS = 4;
const PAGES = {
  cluster: () => [],
  node: (node) => ['nodes', node],
  topic: (topic) => ['topics', topic],
  partition: (topic, partition) => ['topics', topic, 'partitions', partition],
  group: (group) => ['groups', group],
  client: (client) => ['clients', client],
};

/**
 * What `barnabas explain` says about a subject, such as 'topic' with the params {topic}. It is read rarely, but at once
 * when `state` changes, so that it does not contradict the rest of the page. `state` is a list of plain values.
 * `onFindings` gets the findings, for the page's tables.
 */
export function Explain({ subject, params, state, folded, onFindings }) {
  const explanation = useApi(`explain/${subject}`, params, { everyMs: 4000, slowestMs: 15_000 });
  const now = String(state);
  const explained = useRef(now);
  const [changedMs, setChangedMs] = useState(0);
  useEffect(() => {
    if (explained.current !== now) {
      setChangedMs(Date.now());
      explanation.reload();
    }
    explained.current = now;
  }, [now]);
  useEffect(() => onFindings?.(explanation.data?.findings ?? []), [explanation.data]);
  const { readMs } = explanation;
  return html`<${Loaded} from=${explanation}>
    ${(data) =>
      html`<${Explanation} explanation=${data} folded=${folded} readMs=${readMs} isOutdated=${readMs < changedMs} />`}
  <//>`;
}

/**
 * An Explanation record. That of the cluster has a second card for the problems of clients. `readMs` is when it was
 * read, and `isOutdated` says that its subject has changed since.
 */
export function Explanation({ explanation: { verdict, verdicts, findings, facts, unknowns }, folded, ...age }) {
  const ofClients = verdicts ? findings.filter((each) => each.scope === 'CLIENTS') : [];
  const hasClients = verdicts && (verdicts.clients !== 'WELL' || ofClients.length > 0);
  const footer = html`<${Unknowns} unknowns=${unknowns} />`;
  return html`<section class="stack" aria-label="Findings">
    <${Findings}
      verdict=${verdicts?.cluster ?? verdict}
      findings=${findings.filter((each) => !ofClients.includes(each))}
      about=${hasClients ? ' in the cluster itself' : ''}
      fact=${facts[0]}
      folded=${folded}
      isOutdated=${age.isOutdated}
    >
      ${!hasClients && footer}<${Age} ...${age} />
    <//>
    ${
      hasClients &&
      html`<${Findings} title="Clients" verdict=${verdicts.clients} findings=${ofClients} about=" with clients">
        ${footer}
      <//>`
    }
  </section>`;
}

/** A verdict with its findings, worst first. The first problem is unfolded, unless `folded`. */
function Findings({ title, verdict, findings, about, fact, folded, isOutdated, children }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? findings : findings.slice(0, FIRST_FINDINGS);
  const keyOf = (finding, index) =>
    `${finding.cause} ${findings.slice(0, index).filter((each) => each.cause === finding.cause).length}`;
  const line = (tone, text) =>
    html`<div class="finding-line ${tone}">
      <${Icon} name=${tone} />
      <p><b>${text}</b> <span class="muted">${!isOutdated && fact}</span></p>
    </div>`;
  const unfolds = !folded && verdict !== 'WELL';
  return html`<div class="card findings">
    ${title && html`<h2 class="findings-title">${title}</h2>`}
    ${verdict === 'WELL' && (isOutdated ? line('info', 'Checking again.') : line('ok', `No problems found${about}.`))}
    ${verdict === 'CANNOT_TELL' && line('warn', `Cannot tell whether all is well${about}.`)}
    ${shown.map(
      (finding, index) => html`<${Finding} key=${keyOf(finding, index)} finding=${finding} open=${unfolds && index === 0} />`,
    )}
    ${
      findings.length > FIRST_FINDINGS &&
      html`<div class="more">
        <button type="button" onClick=${() => setShowsAll(!showsAll)}>
          ${showsAll ? 'Show fewer' : `Show all ${findings.length} findings`}
        </button>
      </div>`
    }
    ${children}
  </div>`;
}

/** Shows the age of the findings, because they are polled less often than the figures below them. */
function Age({ readMs, isOutdated }) {
  if (!readMs) return null;
  return html`<div class="unknowns">
    <p>Checked <${Ago} ms=${readMs} />. ${isOutdated && 'The state has changed since then.'}</p>
  </div>`;
}

/** Renders one step of a finding's advice. A `barnabas explain` command becomes a link to the equivalent page. */
function Step({ step: { text, command, explains = [] } }) {
  const [kind, ...names] = explains;
  const page = PAGES[kind]?.(...names);
  if (!page)
    return html`<p>${text}</p>
      ${command && html`<${Code} text=${command} />`}`;
  return html`<p>${text} <a href=${href(page)}>Open the ${kind} <${Name} text=${names.join('-')} /></a></p>`;
}

function Finding({ finding: { severity, what, sinceMs, why, details, steps }, open }) {
  const { tone, name } = SEVERITIES[severity] ?? SEVERITIES.NOTE;
  const [isOpenAtFirst] = useState(open);
  const since = tone === 'info' ? html`<${Ago} ms=${sinceMs} />` : html`for <${Ago} ms=${sinceMs} suffix="" />`;
  const headline = html`<${Icon} name=${tone} />
    <p><span class="visually-hidden">${name}: </span>${what}</p>
    ${sinceMs && html`<span class="muted nowrap">${since}</span>`}`;
  if (!why && details.length === 0 && steps.length === 0)
    return html`<div class="finding finding-line ${tone}">${headline}</div>`;
  return html`<details class="finding ${tone}" open=${isOpenAtFirst}>
    <summary class="finding-line">${headline}<${Icon} name="right" /></summary>
    <dl>
      ${
        why &&
        html`<dt>Why</dt>
          <dd>${why}</dd>`
      }
      ${
        details.length > 0 &&
        html`<dt>Details</dt>
          <dd>${details.map((line) => html`<p>${line}</p>`)}</dd>`
      }
      ${
        steps.length > 0 &&
        html`<dt>What to do</dt>
          <dd class="steps">${steps.map((step) => html`<${Step} step=${step} />`)}</dd>`
      }
    </dl>
  </details>`;
}

/** A row's worst finding, by the name of its cause. */
export function Problem({ finding: { cause, severity, what } }) {
  const name = cause[0] + cause.slice(1).toLowerCase().replaceAll('_', ' ');
  return html`<span title=${what}><${Status} tone=${(SEVERITIES[severity] ?? SEVERITIES.NOTE).tone}>${name}<//></span>`;
}

/** Lists the facts that the diagnosis could not determine, at the bottom of a card. */
export function Unknowns({ unknowns }) {
  if (unknowns.length === 0) return null;
  return html`<div class="unknowns">
    <${Badge}>Incomplete<//>
    <p>${unknowns.map((each) => each.text).join(' ')}</p>
  </div>`;
}
