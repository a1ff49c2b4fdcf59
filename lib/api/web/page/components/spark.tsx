import type { JSX } from "preact";

const WIDTH = 72;
const HEIGHT = 18;
const MARGIN = 1.5;

/** A small line without a scale; the number beside it has the value. */
export function Spark({ values }: { readonly values: readonly (number | null)[] }): JSX.Element {
  const known = values.filter((value) => value !== null);
  const max = Math.max(...known, 0) * 1.5 || 1;
  const step = WIDTH / Math.max(known.length - 1, 1);
  const points = known.map((value, i) => {
    const y = HEIGHT - MARGIN - (value / max) * (HEIGHT - 2 * MARGIN);
    return `${(i * step).toFixed(1)},${y.toFixed(1)}`;
  });
  if (points.length === 1) points.push(`${WIDTH},${points[0]?.split(",")[1]}`);
  return (
    <svg
      class="spark"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {points.length > 0 && <path d={`M${points.join(" ")}`} />}
    </svg>
  );
}
