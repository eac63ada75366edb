// What the pages for users, ACLs and quotas share.
import { Button, Notice, format, html, useOffers, useState } from '../../kit.js';

/** A button that changes something; absent without the operation on the cluster that it `needs`. */
export function ChangeButton({ needs = 'ALTER', ...props }) {
  return useOffers(needs) ? html`<${Button} ...${props} />` : null;
}

/** The one open dialog of a page: returns it and `open(Component, props)`. The list is read again after a change. */
export function useDialog(list) {
  const [shown, setShown] = useState(null);
  const dialog =
    shown &&
    html`<${shown.component} ...${shown.props} onClose=${() => setShown(null)} onChanged=${list.reload} />`;
  return [dialog, (component, props) => setShown({ component, props })];
}

/** The values of a form, and `field(name)`, which gives a field its value and onChange. */
export function useForm(initial) {
  const [values, setValues] = useState(initial);
  return [
    values,
    (name) => ({
      value: values[name],
      onChange: (value) => setValues((last) => ({ ...last, [name]: value })),
    }),
  ];
}

export function Truncated({ shown, total }) {
  return shown < total
    ? html`<${Notice}>The first ${format.number(shown)} of ${format.number(total)}. Filter to find others.<//>`
    : null;
}

export const clientText = ({ clientId, principal, host }) =>
  html`<bdi>${clientId || '(empty)'}</bdi> <span class="muted">(<bdi>${principal}</bdi> at ${host})</span>`;
