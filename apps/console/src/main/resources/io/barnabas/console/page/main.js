// The console's page: plain ES modules over the JSON API, without a build step.
//
//   core/        addresses, requests and formats; no markup
//   components/  what pages are made of; kit.js exports these and core/
//   shell/       navigation and sign-in
//   pages/       one directory per subject; slots.js gives them their addresses
import { html, render } from './vendor/preact.js';
import { App } from './shell/app.js';

render(html`<${App} />`, document.getElementById('app'));
