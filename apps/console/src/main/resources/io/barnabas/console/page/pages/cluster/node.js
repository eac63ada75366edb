import {
  Ago,
  Badge,
  ClientLink,
  Columns,
  Empty,
  Explain,
  Loaded,
  MissingNodes,
  Page,
  RecentEvents,
  Section,
  Stats,
  Table,
  Tabs,
  TopicLink,
  format,
  href,
  html,
  useApi,
} from '../../kit.js';
import { Faults } from '../dev/faults.js';
import { LastHour } from './last-hour.js';
import { NodeSettings } from './node-settings.js';
import { DiskUse, Maintenance, NodeState, rateStats, rolesOf } from './parts.js';

const SHOWN_CLIENTS = 5;
/** How many clients are requested. Barnabas's own nodes and tools count towards it, and are then filtered out. */
const ASKED_CLIENTS = 50;

const numeric = (title, cell) => ({ key: title, title, numeric: true, cell });
const TRAFFIC = [
  numeric('Bytes in', ({ rates }) => format.byteRate(rates.bytesInPerSecond)),
  numeric('Bytes out', ({ rates }) => format.byteRate(rates.bytesOutPerSecond)),
];
const TOPIC = { key: 'topic', title: 'Topic', cell: ({ topic }) => html`<${TopicLink} topic=${topic} />` };
const GROWTH = numeric('Growth', ({ growthBytesPerSecond }) => format.byteRate(growthBytesPerSecond));
const SIZE = numeric('Size', ({ bytes }) => format.bytes(bytes));

export function NodePage({ node: id, tab }) {
  const cluster = useApi('cluster', {}, { everyMs: 2000 });
  const node = cluster.data?.nodes.find((each) => String(each.node) === id);
  const notes = node && [
    rolesOf(node, cluster.data.activeController),
    node.address,
    node.rack && `rack ${node.rack}`,
    node.version && `Barnabas ${node.version}`,
  ];
  const showsSettings = tab === 'settings';
  const tabs = [
    { label: 'Overview', href: href(['nodes', id]), current: !showsSettings },
    { label: 'Settings', href: href(['nodes', id, 'settings']), current: showsSettings },
  ];
  return html`<${Page}
    title="Node ${id}"
    crumbs=${[{ label: 'Cluster', href: href([]) }]}
    badges=${
      node &&
      html`<${NodeState} node=${node} as=${Badge} /> <${Maintenance} node=${node} balancer=${cluster.data.balancer} />`
    }
    note=${notes?.filter(Boolean).join(' · ')}
  >
    ${node?.broker !== false && html`<${Tabs} tabs=${tabs} />`}
    ${showsSettings ? html`<${NodeSettings} node=${id} />` : html`<${Overview} cluster=${cluster} node=${node} />`}
  <//>`;
}

function Overview({ cluster, node }) {
  return html`<${Faults} />
    <${Loaded} from=${cluster}>
      ${({ missing }) =>
        node
          ? html`<${Details} node=${node} missing=${missing.filter((each) => each.node === node.node)} />`
          : html`<div class="card"><${Empty} icon="search" title="Not found">The cluster has no such node.<//></div>`}
    <//>`;
}

function Details({ node, missing }) {
  const stats = [
    { label: 'Leaders', value: format.number(node.leads), note: `of ${format.count(node.replicas, 'replica')}` },
    ...rateStats(node.rates),
    { label: 'Metadata lag', value: format.number(node.metadataLag) },
    { label: 'Uptime', value: html`<${Ago} ms=${node.startedMs} suffix="" />` },
  ];
  return html`<${MissingNodes} nodes=${missing} />
    <${Explain} subject="node" params=${{ node: node.node }} state=${[node.state]} />
    <${Stats} items=${stats} />
    ${
      node.disks.length > 0 &&
      html`<${Disks} disks=${node.disks} />
        <${Columns}>
          <${Section} title="Busiest topics">
            <${Table}
              id="topics"
              label="Busiest topics"
              rows=${node.busiest}
              rowKey="topic"
              columns=${[TOPIC, ...TRAFFIC]}
              empty="No topic has traffic here."
            />
          <//>
          <${BusiestClients} node=${node.node} />
        <//>
        <${LastHour} node=${node.node} />`
    }
    <${RecentEvents} filter=${{ node: node.node }} />`;
}

function Disks({ disks }) {
  const columns = [
    {
      key: 'directory',
      title: 'Log directory',
      wide: true,
      cell: (disk) => html`<code>${disk.directory}</code> ${disk.cordoned && html`<${Badge}>Cordoned<//>`}`,
    },
    { key: 'use', title: 'Disk', cell: (disk) => html`<${DiskUse} disk=${disk} /> ${disk.failure}` },
    numeric('Replicas', ({ replicas }) => format.number(replicas)),
    SIZE,
    GROWTH,
    numeric('Full in', ({ untilFullMs }) => format.duration(untilFullMs)),
  ];
  const largest = (disk) =>
    html`<${Table}
      id="largest"
      label="Largest topics"
      rows=${disk.largest}
      rowKey="topic"
      columns=${[TOPIC, SIZE, GROWTH]}
    />`;
  return html`<${Section} title="Disks" note="Unfold one for its largest topics.">
    <${Table} id="disks" label="Disks" rows=${disks} rowKey="directory" columns=${columns} detail=${largest} />
  <//>`;
}

function BusiestClients({ node }) {
  const clients = useApi('clients', { node, limit: ASKED_CLIENTS }, { everyMs: 5000 });
  const client = { key: 'client', title: 'Client', cell: ({ key }) => html`<${ClientLink} client=${key.clientId} />` };
  return html`<${Section} title="Busiest clients">
    <${Loaded} from=${clients}>
      ${(data) =>
        html`<${Table}
          id="clients"
          label="Busiest clients"
          rows=${data.clients.filter((each) => !each.own).slice(0, SHOWN_CLIENTS)}
          rowKey=${({ key }) => JSON.stringify(key)}
          columns=${[client, ...TRAFFIC]}
          empty="No application is connected."
        />`}
    <//>
  <//>`;
}
