import { html, useEffect, useRef, useState } from '../vendor/preact.js';
import { format } from '../core/format.js';
import { colour, theme } from '../core/theme.js';

const HEIGHT = 132;
const COLOURS = 6;
const LABEL_WIDTH = 100;

/**
 * Lines over time. The legend has the values under the pointer, or else the latest.
 *
 * times   milliseconds, ascending
 * series  {label, values}; a null value is a gap
 * unit    a function of `format`
 */
export function Chart({ title, times, series, unit = format.compact }) {
  const holder = useRef();
  const plot = useRef();
  const latest = useRef();
  const [pointed, setPointed] = useState(null);
  const colours = series.map((_, index) => index % COLOURS);
  latest.current = [
    times.map((ms) => Number(ms) / 1000),
    ...series.map((each) => each.values.map((value) => (value === null ? null : Number(value)))),
  ];

  useEffect(() => {
    let isCurrent = true;
    const resizes = new ResizeObserver(([{ contentRect }]) =>
      plot.current?.setSize({ width: contentRect.width, height: HEIGHT }),
    );
    import('../vendor/uplot.js').then(({ default: Plot }) => {
      if (!isCurrent) return;
      plot.current = new Plot(options(holder.current, colours, unit, setPointed), latest.current, holder.current);
      resizes.observe(holder.current);
    });
    return () => {
      isCurrent = false;
      resizes.disconnect();
      plot.current?.destroy();
      plot.current = null;
    };
  }, [theme.use(), colours.join()]);
  useEffect(() => plot.current?.setData(latest.current), [times, series]);

  const valueOf = ({ values }) =>
    pointed === null ? values.slice(-2).findLast((value) => value !== null) : values[pointed];
  return html`<figure class="card chart">
    <figcaption>
      <h3>${title}</h3>
      <span class="muted">${pointed !== null && format.time(times[pointed])}</span>
    </figcaption>
    <div class="plot" ref=${holder} aria-hidden="true" />
    ${times.length < 2 && html`<p class="plot-note">Collecting the first samples…</p>`}
    <ul class="legend">
      ${series.map(
        (each, index) =>
          html`<li key=${each.label}>
            <i class="line series-${colours[index]}" />${each.label}<b>${unit(valueOf(each))}</b>
          </li>`,
      )}
    </ul>
  </figure>`;
}

const DASHES = [[], [7, 3], [2, 3]];
const DECIMAL_STEPS = Array.from({ length: 22 }, (_, power) =>
  [1, 2, 5].map((step) => Number(`${step}e${power - 2}`)),
).flat();
const BINARY_STEPS = Array.from({ length: 60 }, (_, power) => 2 ** power);

function options(holder, colours, unit, onPoint) {
  const axis = {
    stroke: colour('--text-muted'),
    font: `11px ${getComputedStyle(holder).fontFamily}`,
    ticks: { show: false },
  };
  const isBinary = unit === format.bytes || unit === format.byteRate;
  const line = (number) => {
    const stroke = colour(`--series-${number}`);
    const fill = colours.length === 1 ? stroke.replace(')', ', 0.09)') : undefined;
    return {
      stroke,
      fill,
      width: 1.5,
      dash: DASHES[number % DASHES.length].map((length) => length * devicePixelRatio),
      points: { show: false },
    };
  };
  // Ticks are spaced evenly, because ticks at round times could leave a narrow chart with a single label.
  const evenTimes = (plot, index, min, max) => {
    const gaps = Math.max(1, Math.floor(plot.bbox.width / devicePixelRatio / LABEL_WIDTH));
    return plot.data[0].length < 2 ? [] : Array.from({ length: gaps + 1 }, (_, step) => min + ((max - min) * step) / gaps);
  };
  const clockTimes = (plot, splits) =>
    splits.map((seconds) => format.time(seconds * 1000).slice(0, splits[1] - splits[0] < 120 ? 8 : 5));
  return {
    width: holder.clientWidth,
    height: HEIGHT,
    pxAlign: false,
    padding: [8, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, sync: { key: 'time' } },
    hooks: { setCursor: [(plot) => onPoint(plot.cursor.idx ?? null)] },
    scales: { y: { range: (plot, min, max) => [0, Math.max(max * 1.15, isBinary ? 4 : 2)] } },
    series: [{}, ...colours.map(line)],
    axes: [
      { ...axis, size: 26, gap: 8, grid: { show: false }, splits: evenTimes, values: clockTimes },
      {
        ...axis,
        size: 74,
        space: 28,
        incrs: isBinary ? BINARY_STEPS : DECIMAL_STEPS.filter((step) => step >= 1 || unit !== format.number),
        grid: { stroke: colour('--line'), width: 1 },
        values: (plot, splits) => splits.map((value) => (value === 0 ? '0' : unit(value))),
      },
    ],
  };
}
