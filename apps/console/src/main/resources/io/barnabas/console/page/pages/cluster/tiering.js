import { Loaded, Section, Stats, format, html, useApi } from '../../kit.js';

/** The sums over all tiered partitions. Shows nothing without one. */
export function Tiering() {
  const tiering = useApi('cluster/tiering', {}, { everyMs: 5000, slowestMs: 15_000 });
  if (!tiering.data?.partitions) return null;
  const { partitions, remoteBytes, remoteSegments, lagBytes, failingPartitions, partial } = tiering.data;
  const stats = [
    { label: 'Tiered partitions', value: format.number(partitions) },
    { label: 'In the store', value: format.bytes(remoteBytes), note: `in ${format.count(remoteSegments, 'segment')}` },
    { label: 'Waiting for upload', value: format.bytes(lagBytes) },
    { label: 'Failing', value: format.number(failingPartitions), tone: failingPartitions > 0 ? 'warn' : undefined },
  ];
  return html`<${Section} title="Tiered storage" note=${partial && 'Some partitions are not counted.'}>
    <${Loaded} from=${tiering}>${() => html`<${Stats} items=${stats} />`}<//>
  <//>`;
}
