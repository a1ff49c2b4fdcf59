/** Places the stages of a pipeline from left to right. */
import { Graph, layout } from "@dagrejs/dagre";

/** Height of a stage and space between two, in px, as in the style sheet. */
const STAGE_HEIGHT = 84;
const ROW_GAP = 12;

/** Edges of a stage begin apart, so that they can be distinguished. */
const EDGE_GAP = 14;

/** Any unit: only the order of columns matters. */
const COLUMN_WIDTH = 100;

/** Width of a stage in percent, where four columns fit. */
const STAGE_WIDTH = 18.5;
const FITTING_COLUMNS = 4;

/** Width of all stages of a row in percent, where there are more columns. */
const DENSE_WIDTHS = 77;

export type StagePosition = {
  /** Left edge in percent, upper edge in px. */
  readonly x: number;
  readonly y: number;
};

type EdgePlace = StagePosition & {
  readonly from: string;
  readonly to: string;
  /** SVG path; x from 0 to 1000. */
  readonly line: string;
};

export type GraphLayout = {
  readonly height: number;
  readonly columns: number;
  /** Stages are narrow, so that seven columns fit the screen of a laptop. */
  readonly isDense: boolean;
  /** Of a stage, in percent. */
  readonly width: number;
  /** In the order of flow. */
  readonly stages: ReadonlyMap<string, StagePosition>;
  /** With the place of the label. */
  readonly edges: readonly EdgePlace[];
};

type Link = { readonly from: string; readonly to: string };
type Point = { readonly x: number; readonly y: number };

export function layOut(stages: readonly string[], links: readonly Link[]): GraphLayout {
  const graph = new Graph();
  graph.setGraph({ rankdir: "LR", nodesep: ROW_GAP, ranksep: COLUMN_WIDTH });
  graph.setDefaultEdgeLabel(() => ({}));
  for (const id of stages) graph.setNode(id, { width: COLUMN_WIDTH, height: STAGE_HEIGHT });
  for (const { from, to } of links) graph.setEdge(from, to);
  layout(graph);
  const centers = inGivenOrder(
    new Map(stages.map((id): [string, Point] => [id, graph.node(id) as Point])),
    links,
  );
  const columns = [...new Set([...centers.values()].map(({ x }) => x))].sort((a, b) => a - b);
  const isDense = columns.length > FITTING_COLUMNS;
  const width = isDense ? DENSE_WIDTHS / columns.length : STAGE_WIDTH;
  const leftOf = (x: number) =>
    columns.indexOf(x) * (100 - width) / Math.max(columns.length - 1, 1);
  const places = new Map(
    [...centers].sort(([, a], [, b]) => a.x - b.x || a.y - b.y).map(([id, { x, y }]) => [
      id,
      { x: leftOf(x), y: y - STAGE_HEIGHT / 2 },
    ]),
  );
  const edges = links.map((link): EdgePlace => {
    // Where an edge passes other columns, dagre has left room for it.
    const { points = [] } = graph.edge(link.from, link.to) as { points?: Point[] };
    const passed = points.filter(({ x }) => columns.includes(x))
      .map(({ x, y }) => ({ x: leftOf(x), y }));
    const start = exitOf(link, links, places);
    const end = centerOf(places.get(link.to));
    const curves = [...passed, end].reduce(
      ({ line, from }, to) => ({
        line: `${line} ${curve({ x: from.x + width, y: from.y }, to)}`,
        from: to,
      }),
      { line: `M${point(start.x + width, start.y)}`, from: start },
    );
    const next = passed[0] ?? end;
    return {
      ...link,
      line: curves.line,
      x: (start.x + width + next.x) / 2,
      y: (start.y + next.y) / 2,
    };
  });
  const height = Math.max(...[...places.values()].map(({ y }) => y + STAGE_HEIGHT), STAGE_HEIGHT);
  return { height, columns: columns.length, isDense, width, stages: places, edges };
}

/** Stages with the same neighbors can change places: the order of the pipeline is the one to expect. */
function inGivenOrder(
  centers: ReadonlyMap<string, Point>,
  links: readonly Link[],
): ReadonlyMap<string, Point> {
  const neighborsOf = (id: string) =>
    JSON.stringify([
      links.filter(({ to }) => to === id).map(({ from }) => from).sort(),
      links.filter(({ from }) => from === id).map(({ to }) => to).sort(),
    ]);
  const groups = Map.groupBy(centers.keys(), neighborsOf);
  const ordered = [...groups.values()].flatMap((ids) => {
    const points = ids.map((id) => centers.get(id)).filter((one) => one !== undefined)
      .sort((a, b) => a.y - b.y);
    return ids.map((id, i): [string, Point] => [id, points[i] ?? { x: 0, y: 0 }]);
  });
  return new Map(ordered);
}

function centerOf(place: StagePosition = { x: 0, y: 0 }): StagePosition {
  return { x: place.x, y: place.y + STAGE_HEIGHT / 2 };
}

/** Where an edge leaves its stage: the order is that of the targets, from top to bottom. */
function exitOf(
  { from, to }: Link,
  links: readonly Link[],
  places: ReadonlyMap<string, StagePosition>,
): StagePosition {
  const targets = links.filter((link) => link.from === from).map((link) => link.to)
    .sort((a, b) => centerOf(places.get(a)).y - centerOf(places.get(b)).y);
  const center = centerOf(places.get(from));
  return { x: center.x, y: center.y + (targets.indexOf(to) - (targets.length - 1) / 2) * EDGE_GAP };
}

/** From the right edge of a column to the left edge of the next, and on through it. */
function curve(from: StagePosition, to: StagePosition): string {
  const middle = (from.x + to.x) / 2;
  return `L${point(from.x, from.y)} C${point(middle, from.y)} ${point(middle, to.y)} ${
    point(to.x, to.y)
  }`;
}

function point(x: number, y: number): string {
  return `${(x * 10).toFixed(1)},${y.toFixed(1)}`;
}
