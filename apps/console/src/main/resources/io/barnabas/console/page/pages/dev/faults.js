import { Button, Notice, Status, html, send, useAction, useApi, useSession } from '../../kit.js';

const STATES = {
  running: { tone: 'ok' },
  starting: { tone: 'info', icon: 'restart' },
  paused: { tone: 'warn', icon: 'pause' },
  stopped: { tone: 'bad' },
};

/** Renders buttons that kill, pause and restart the nodes of `barnabas dev`. Other clusters have none. */
export function Faults() {
  const { dev, allowed } = useSession();
  const nodes = useApi(dev && allowed.changes ? 'dev/nodes' : null, {}, { everyMs: 1000 });
  const action = useAction((id, fault) => send('POST', `dev/nodes/${id}/${fault}`).then(nodes.reload));
  if (!dev || !allowed.changes) return null;
  return html`<section class="faults" aria-label="Faults">
      <p><b>Try a failure</b></p>
      <ul>
        ${nodes.data?.nodes.map((node) => html`<${NodeFaults} key=${node.id} node=${node} action=${action} />`)}
      </ul>
    </section>
    ${action.error && html`<${Notice} tone="bad">${action.error.message}<//>`}`;
}

function NodeFaults({ node: { id, state }, action }) {
  const button = (name, icon, isPossible) =>
    html`<${Button}
      kind="quiet"
      icon=${icon}
      label="${name} node ${id}"
      disabled=${!isPossible}
      onClick=${() => action.run(id, name.toLowerCase())}
    >
      ${name}
    <//>`;
  return html`<li>
    <${Status} ...${STATES[state]}>Node ${id}${state !== 'running' && ` ${state}`}<//>
    ${state === 'paused' ? button('Resume', 'play', true) : button('Pause', 'pause', state === 'running')}
    ${button('Kill', 'power', state !== 'stopped')} ${button('Restart', 'restart', true)}
  </li>`;
}
