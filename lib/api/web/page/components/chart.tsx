import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { formatTime } from "../format.ts";
import type { Lines } from "../state/series.ts";
import type { State } from "./basics.tsx";

export type ChartLine = {
  /** Key in the series. */
  readonly name: string;
  /** Follows the value in the legend: `468/s accepted`. */
  readonly label: string;
  readonly state: State;
};

/** A vertical line at a time. */
export type ChartMark = { readonly at: number; readonly state: State };

type Props = {
  readonly series: Lines;
  /** Changes whenever the series does. */
  readonly version: number;
  readonly lines: readonly ChartLine[];
  readonly marks: readonly ChartMark[];
  readonly format: (value: number) => string;
};

const HEIGHT = 108;
const HEADROOM = 1.15;

/** A value holds until the next one. */
const STEPS = uPlot.paths.stepped!({ align: 1 });

/** Lines over time. The legend shows the values at the pointer, else the newest ones. */
export function Chart({ series, version, lines, marks, format }: Props): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const [pointed, setPointed] = useState<number | null>(null);
  const dataOf = (): uPlot.AlignedData => [
    series.times.map((time) => time / 1_000),
    ...lines.map(({ name }) => series.values[name] ?? []),
  ];
  const currentData = useRef(dataOf);
  currentData.current = dataOf;
  useEffect(() => {
    const host = element.current;
    if (host === null) return;
    const draw = () => {
      plot.current?.destroy();
      plot.current = new uPlot(optionsOf(host, lines, setPointed), currentData.current(), host);
    };
    draw();
    const resize = new ResizeObserver(() =>
      plot.current?.setSize({ width: host.clientWidth, height: HEIGHT })
    );
    resize.observe(host);
    // A canvas has fixed colors.
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.addEventListener("change", draw);
    return () => {
      scheme.removeEventListener("change", draw);
      resize.disconnect();
      plot.current?.destroy();
    };
  }, []);
  useEffect(() => plot.current?.setData(dataOf()), [series, version]);

  const index = pointed ?? series.times.length - 1;
  const texts = lines.map(({ name, label }) => {
    const value = series.values[name]?.[index];
    return `${value === null || value === undefined ? "–" : format(value)} ${label}`;
  });
  const at = series.times[index];
  const max = maxOf(series, lines);
  const [start = 0, end = 0] = [series.times[0], series.times.at(-1)];
  return (
    <figure class="chart">
      <figcaption class="row">
        {lines.map(({ name, state }, i) => (
          <span key={name} class="key line" data-state={state}>{texts[i]}</span>
        ))}
        <span class="push muted">
          {pointed !== null && at !== undefined ? formatTime(at, end, "seconds") : format(max)}
        </span>
      </figcaption>
      <div class="marked">
        {marks.filter(({ at }) => at > start && at <= end).map(({ at, state }, i) => (
          <i
            key={i}
            data-state={state}
            style={{ left: `${(at - start) / (end - start) * 100}%` }}
          />
        ))}
        <div ref={element} class="plot" role="img" aria-label={texts.join(", ")} />
      </div>
    </figure>
  );
}

function maxOf(series: Lines, lines: readonly ChartLine[]): number {
  const values = lines.flatMap(({ name }) => series.values[name] ?? []);
  return Math.max(...values.map((value) => value ?? 0)) * HEADROOM || 1;
}

function optionsOf(
  host: HTMLElement,
  lines: readonly ChartLine[],
  onPoint: (index: number | null) => void,
): uPlot.Options {
  return {
    width: host.clientWidth,
    height: HEIGHT,
    padding: [0, 0, 0, 0],
    legend: { show: false },
    axes: [{ show: false }, { show: false }],
    cursor: {
      sync: { key: "charts" },
      y: false,
      drag: { x: false, y: false },
      points: { size: 6 },
    },
    scales: { y: { range: (_, __, max) => [0, max * HEADROOM || 1] } },
    series: [
      {},
      ...lines.map(({ state }) => ({
        stroke: colorOf(host, state),
        width: 1.5,
        paths: STEPS,
        points: { show: false },
      })),
    ],
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? null)] },
  };
}

/** The color of a state in the current scheme. */
function colorOf(host: HTMLElement, state: State): string {
  const probe = document.createElement("i");
  probe.dataset.state = state;
  probe.className = "why";
  host.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}
