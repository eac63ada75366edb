import {
  Ago,
  Explain,
  Loaded,
  MissingNodes,
  NodeLink,
  Page,
  Problem,
  RecentEvents,
  Section,
  Stats,
  Table,
  format,
  href,
  html,
  useApi,
  useState,
} from '../../kit.js';
import { Faults } from '../dev/faults.js';
import { problemsOf } from '../topics/counts.js';
import { Balancer } from './balancer.js';
import { LastHour } from './last-hour.js';
import { Mirrors } from './mirrors.js';
import { DiskUse, Maintenance, NodeState, rateStats, rolesOf } from './parts.js';
import { Tiering } from './tiering.js';

export function ClusterPage() {
  const cluster = useApi('cluster', {}, { everyMs: 2000 });
  const { data, error } = cluster;
  const [findings, setFindings] = useState([]);
  // The explanation costs the node far more than the overview, so it comes second.
  const asksWhy = error ? error.status !== 403 : data !== undefined;
  const state = data && [...data.nodes.map((each) => each.state), ...problemsOf(data.partitions)];
  return html`<${Page}
    title="Cluster"
    actions=${data && html`<span class="muted">Id <code>${data.clusterId}</code></span>`}
  >
    <${Faults} />
    ${asksWhy && html`<${Explain} subject="cluster" state=${state} onFindings=${setFindings} />`}
    <${Loaded} from=${cluster}>
      ${() =>
        html`<${Summary} cluster=${data} />
          <${Section} title="Nodes" note=${html`<${MissingNodes} nodes=${data.missing} inline />`}>
            <${Nodes} cluster=${data} findings=${findings} />
          <//>
          <${Balancer} balancer=${data.balancer} onChanged=${cluster.reload} />
          <${Mirrors} />
          <${Tiering} />
          <${LastHour} />
          <${RecentEvents} lines=${10} />`}
    <//>
  <//>`;
}

function Summary({ cluster: { nodes, activeController, quorum, topics, partitions, rates } }) {
  const running = nodes.filter((each) => each.state === 'OK').length;
  // The counts come from the metadata, which changes only when the controller has fenced such a broker.
  const hasSilentBroker = nodes.some((each) => each.broker && each.state === 'SILENT');
  const problems = (label, count, tone) =>
    count > 0
      ? { label, tone, value: format.number(count), note: html`<a href=${href(['partitions'])}>Show</a>` }
      : hasSilentBroker
        ? { label, value: 'Unknown' }
        : { label, value: 0 };
  return html`<${Stats}
    items=${[
      {
        label: 'Nodes running',
        value: running,
        note: `of ${nodes.length}`,
        tone: running < nodes.length ? 'warn' : undefined,
      },
      activeController === null
        ? { label: 'Active controller', value: 'None', tone: 'bad' }
        : {
            label: 'Active controller',
            value: `Node ${activeController}`,
            note: quorum.epoch !== null && `epoch ${quorum.epoch}`,
          },
      { label: 'Partitions', value: format.number(partitions.total), note: `in ${format.count(topics, 'topic')}` },
      problems('Under-replicated', partitions.underReplicated, 'warn'),
      problems('Offline', partitions.offline, 'bad'),
      ...rateStats(rates).slice(1),
    ]}
  />`;
}

/** A long host name may wrap after its dots, so that the table keeps its columns. */
function Address({ address }) {
  const parts = /^[\d.:]+$/.test(address) ? [address] : (address?.split(/(?<=\.)/) ?? []);
  return html`<span class="mono muted">${parts.map((part) => html`${part}<wbr />`)}</span>`;
}

function Nodes({ cluster: { nodes, activeController, balancer }, findings }) {
  const stateOf = (node) => {
    const problem = findings.find((each) => each.node === node.node && each.severity !== 'NOTE');
    return node.state === 'OK' && problem
      ? html`<${Problem} finding=${problem} />`
      : html`<${NodeState} node=${node} />`;
  };
  const numeric = (key, title, valueOf, write = format.number) => ({
    key,
    title,
    numeric: true,
    sort: valueOf,
    cell: (node) => write(valueOf(node)),
  });
  const columns = [
    { key: 'node', title: 'Node', sort: true, cell: ({ node }) => html`<${NodeLink} node=${node} />` },
    {
      key: 'state',
      title: 'State',
      sort: true,
      cell: (node) => html`${stateOf(node)} <${Maintenance} node=${node} balancer=${balancer} />`,
    },
    {
      key: 'roles',
      title: 'Roles',
      cell: (node) => html`<span class="nowrap">${rolesOf(node, activeController)}</span>`,
    },
    { key: 'address', title: 'Address', cell: ({ address }) => html`<${Address} address=${address} />` },
    nodes.some((each) => each.rack) && {
      key: 'rack',
      title: 'Rack',
      sort: true,
      cell: ({ rack }) => html`<span class="nowrap rack">${rack}</span>`,
    },
    {
      ...numeric('leads', 'Leaders', (node) => node.leads),
      cell: ({ leads, state }) =>
        state === 'SILENT' && leads > 0 ? html`<span class="muted">had ${format.number(leads)}</span>` : format.number(leads),
    },
    numeric('replicas', 'Replicas', (node) => node.replicas),
    numeric('in', 'Bytes in', (node) => node.rates?.bytesInPerSecond, format.byteRate),
    {
      key: 'disks',
      title: 'Disks',
      cell: ({ disks }) =>
        disks.length
          ? disks.map((disk) => html`<div key=${disk.directory}><${DiskUse} disk=${disk} /></div>`)
          : format.bytes(null),
    },
    {
      key: 'uptime',
      title: 'Uptime',
      numeric: true,
      cell: ({ startedMs }) => html`<${Ago} ms=${startedMs} suffix="" />`,
    },
  ];
  return html`<${Table} id="nodes" label="Nodes" rows=${nodes} rowKey="node" columns=${columns} />`;
}
