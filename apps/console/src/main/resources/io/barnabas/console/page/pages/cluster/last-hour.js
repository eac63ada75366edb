import { Chart, Loaded, Section, format, html, useApi, useMemo, useRef } from '../../kit.js';

const HOUR_MS = 3_600_000;
const CHARTS = [
  ['Bytes in', 'bytesInPerSecond', format.byteRate],
  ['Bytes out', 'bytesOutPerSecond', format.byteRate],
  ['Records in', 'recordsInPerSecond', format.rate],
  ['Produce latency, p99', 'produceP99Ms', format.duration],
  ['Fetch latency with waiting, p99', 'fetchP99Ms', format.duration],
  ['Requests', 'requestsPerSecond', format.rate],
];
const NODE_CHARTS = [
  ['Errors in responses', 'errorsPerSecond', format.rate],
  ['Under-replicated partitions that it leads', 'underReplicated', format.number],
  ['Size of its replicas', 'bytes', format.bytes],
];

/** Charts with a line for each node, or for one. */
export function LastHour({ node }) {
  // The whole hour is large, so it is read seldom, and only the samples after it are read often.
  const hour = useApi('cluster/samples', {}, { everyMs: 180_000 });
  const afterMs = hour.data && Math.max(0, ...hour.data.nodes.map((each) => Number(each.samples.at(-3)?.timeMs ?? 0)));
  const recent = useApi(hour.data ? 'cluster/samples' : null, { afterMs }, { everyMs: 5000 });
  const seen = useRef(new Map());
  const { times, nodes } = useMemo(() => gather(seen.current, [hour.data, recent.data], node), [hour.data, recent.data]);
  const chart = ([title, key, unit]) => {
    const series = nodes.map(([id, samples], index) => ({ label: `Node ${id}`, colour: index, values: times.map((time) => samples.get(time)?.[key] ?? null) }));
    return html`<${Chart} key=${key} title=${title} unit=${unit} times=${times} series=${series} />`;
  };
  const charts = useMemo(() => [...CHARTS, ...(node === undefined ? [] : NODE_CHARTS)].map(chart), [times]);
  return html`<${Section} title="Last hour" note="Each node keeps its own samples, until it restarts.">
    <${Loaded} from=${recent.data ? recent : hour}>${() => html`<div class="charts">${charts}</div>`}<//>
  <//>`;
}

/** Adds responses to the samples seen so far, by node and time, so that the line of a node that has gone silent stays. */
function gather(seen, responses, only) {
  for (const { node, samples } of responses.flatMap((response) => response?.nodes ?? [])) {
    if (only !== undefined && node !== only) continue;
    if (!seen.has(node)) seen.set(node, new Map());
    samples.forEach((sample) => seen.get(node).set(Number(sample.timeMs), sample));
  }
  const all = [...new Set([...seen.values()].flatMap((samples) => [...samples.keys()]))].sort((a, b) => a - b);
  const oldest = all.at(-1) - HOUR_MS;
  for (const samples of seen.values()) samples.forEach((_, time) => time < oldest && samples.delete(time));
  return { times: all.filter((time) => time >= oldest), nodes: [...seen].sort(([a], [b]) => a - b) };
}
