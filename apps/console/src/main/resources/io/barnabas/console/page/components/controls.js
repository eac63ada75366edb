// Buttons and form fields. Each field has a label, and `onChange` gets the new value.
import { html, useState } from '../vendor/preact.js';
import { useQuery } from '../core/router.js';
import { Icon } from './icon.js';

/**
 * `kind` is primary, danger or quiet. A button with only an icon needs a `label`.
 * A disabled one stays focusable, so that the keyboard keeps its place while an action runs.
 */
export function Button({ kind = '', type = 'button', icon, label, disabled, onClick, children, ...rest }) {
  return html`<button
    type=${type}
    class="button ${kind} ${children ? '' : 'square'}"
    aria-label=${label}
    title=${label}
    aria-disabled=${disabled ? 'true' : undefined}
    onClick=${(event) => (disabled ? event.preventDefault() : onClick?.(event))}
    ...${rest}
  >
    ${icon && html`<${Icon} name=${icon} />`}${children}
  </button>`;
}

function Field({ label, hint, children }) {
  return html`<label class="field"><span>${label}</span>${children}${hint && html`<small>${hint}</small>`}</label>`;
}

const typed = (value, onChange) => ({
  value: value ?? '',
  autocomplete: 'off',
  spellcheck: false,
  onInput: (event) => onChange(event.target.value),
});

export function TextField({ label, hint, value, onChange, ...rest }) {
  return html`<${Field} label=${label} hint=${hint}><input type="text" ...${typed(value, onChange)} ...${rest} /><//>`;
}

export function TextArea({ label, hint, value, onChange, ...rest }) {
  return html`<${Field} label=${label} hint=${hint}><textarea rows="5" ...${typed(value, onChange)} ...${rest} /><//>`;
}

const optionOf = (option) =>
  Array.isArray(option) ? option : typeof option === 'object' ? [option.value, option.label] : [option, option];

/** Renders a labelled drop-down list. `options` are plain values, {value, label} or [value, label]. */
export function SelectField({ label, hint, value, onChange, options, ...rest }) {
  return html`<${Field} label=${label} hint=${hint}>
    <select value=${value} onChange=${(event) => onChange(event.target.value)} ...${rest}>
      ${options.map(optionOf).map(([each, text]) => html`<option key=${each} value=${each}>${text}</option>`)}
    </select>
  <//>`;
}

export function CheckField({ label, hint, value, onChange, ...rest }) {
  return html`<label class="check">
    <input type="checkbox" checked=${Boolean(value)} onChange=${(event) => onChange(event.target.checked)} ...${rest} />
    <span>${label}${hint && html`<small>${hint}</small>`}</span>
  </label>`;
}

export const FormRow = ({ children }) => html`<div class="form-row">${children}</div>`;

/** Renders a segmented control, which selects one of a few `options` that are all visible. */
export function Segments({ label, value, onChange, options }) {
  const segment = ([each, text]) =>
    html`<button key=${each} type="button" aria-pressed=${String(each === value)} onClick=${() => onChange(each)}>
      ${text}
    </button>`;
  return html`<div class="segments" role="group" aria-label=${label}>${options.map(optionOf).map(segment)}</div>`;
}

/** Renders a filter field that sets the URL query key `q` and returns to the first page. Pressing "/" focuses it. */
export function Filter({ label }) {
  const [query, setQuery] = useQuery();
  const firstPages = Object.fromEntries(
    Object.keys(query)
      .filter((key) => /(^|\.)page$/.test(key))
      .map((key) => [key, '']),
  );
  return html`<label class="filter">
    <${Icon} name="search" />
    <input
      type="search"
      data-filter
      aria-label=${label}
      aria-keyshortcuts="/"
      placeholder=${label}
      ...${typed(query.q, (q) => setQuery({ ...firstPages, q }))}
    />
    <kbd aria-hidden="true">/</kbd>
  </label>`;
}

/** Whether each word of a filter occurs in one of the texts, in any case. */
export function matches(filter, ...texts) {
  if (!filter) return true;
  const all = texts.flat().join('\n').toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => all.includes(word));
}

/** Wraps an asynchronous action. `run` never throws: its failure is `error`. */
export function useAction(action) {
  const [state, setState] = useState({ busy: false, error: null });
  async function run(...args) {
    setState({ busy: true, error: null });
    try {
      const result = await action(...args);
      setState({ busy: false, error: null });
      return result;
    } catch (error) {
      setState({ busy: false, error });
      return undefined;
    }
  }
  return { ...state, run };
}
