import { html, useEffect, useRef, useState } from '../vendor/preact.js';
import { useApi } from '../core/api.js';
import { Icon } from './icon.js';
import { Loaded } from './loaded.js';
import { Ago, Badge, Code, Status } from './text.js';

const SEVERITIES = {
  ERROR: { tone: 'bad', name: 'Error' },
  WARNING: { tone: 'warn', name: 'Warning' },
  NOTE: { tone: 'info', name: 'Note' },
};
const FIRST_FINDINGS = 4;

/**
 * What `barnabas explain` says about a subject, such as 'topic' with the params {topic}. It is read rarely, but at once
 * when `state` changes, so that it does not contradict the rest of the page. `state` is a list of plain values.
 * `onFindings` gets the findings, for the page's tables.
 */
export function Explain({ subject, params, state, folded, onFindings }) {
  const explanation = useApi(`explain/${subject}`, params, { everyMs: 4000, slowestMs: 15_000 });
  const now = String(state);
  const explained = useRef(now);
  useEffect(() => {
    if (explained.current !== now) explanation.reload();
    explained.current = now;
  }, [now]);
  useEffect(() => onFindings?.(explanation.data?.findings ?? []), [explanation.data]);
  return html`<${Loaded} from=${explanation}>
    ${(data) => html`<${Explanation} explanation=${data} folded=${folded} />`}
  <//>`;
}

/** The findings of an Explanation record, worst first. The first problem is unfolded, unless `folded`. */
export function Explanation({ explanation: { healthy, verdict, findings, facts, unknowns }, folded }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? findings : findings.slice(0, FIRST_FINDINGS);
  const keyOf = (finding, index) =>
    `${finding.cause} ${findings.slice(0, index).filter((each) => each.cause === finding.cause).length}`;
  return html`<section class="card findings" aria-label="Findings">
    ${
      healthy &&
      html`<div class="finding-line ok">
        <${Icon} name="ok" />
        <p><b>No problems found.</b> <span class="muted">${facts[0]}</span></p>
      </div>`
    }
    ${
      verdict === 'CANNOT_TELL' &&
      html`<div class="finding-line warn">
        <${Icon} name="warn" />
        <p><b>Cannot tell whether all is well.</b> <span class="muted">${facts[0]}</span></p>
      </div>`
    }
    ${shown.map(
      (finding, index) =>
        html`<${Finding} key=${keyOf(finding, index)} finding=${finding} open=${!folded && !healthy && index === 0} />`,
    )}
    ${
      findings.length > FIRST_FINDINGS &&
      html`<div class="more">
        <button type="button" onClick=${() => setShowsAll(!showsAll)}>
          ${showsAll ? 'Show fewer' : `Show all ${findings.length} findings`}
        </button>
      </div>`
    }
    <${Unknowns} unknowns=${unknowns} />
  </section>`;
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
          <dd class="steps">
            ${steps.map(
              ({ text, command }) =>
                html`<p>${text}</p>
                  ${command && html`<${Code} text=${command} />`}`,
            )}
          </dd>`
      }
    </dl>
  </details>`;
}

/** A row's worst finding, by the name of its cause. */
export function Problem({ finding: { cause, severity, what } }) {
  const name = cause[0] + cause.slice(1).toLowerCase().replaceAll('_', ' ');
  return html`<span title=${what}><${Status} tone=${(SEVERITIES[severity] ?? SEVERITIES.NOTE).tone}>${name}<//></span>`;
}

/** What could not be found out, as the last lines of a card. */
export function Unknowns({ unknowns }) {
  if (unknowns.length === 0) return null;
  return html`<div class="unknowns">
    <${Badge}>Incomplete<//>
    <p>${unknowns.map((each) => each.text).join(' ')}</p>
  </div>`;
}
