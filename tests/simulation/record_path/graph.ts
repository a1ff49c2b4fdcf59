/** The oracle's model of a pipeline: what becomes of an item at each stage and edge. */
import { type Item, lotOf, PARTS } from "./item.ts";

/** The first three are services, the others built-in steps. */
export type StageKind = "sink" | "transform" | "splitter" | "filter" | "split" | "set";

/** `fragile` cannot be evaluated for some records. */
export type When = "always" | "even" | "odd" | "fragile";

export type GraphStage = {
  /** Starts with the kind, so a stage that comes back behaves as before. */
  readonly id: string;
  readonly isOrdered: boolean;
  readonly parallelism: number;
  readonly maxRecords: number;
  readonly maxWaitMs: number;
  readonly maxRecordsPerSecond: number;
};

export type GraphEdge = { readonly from: string; readonly to: string; readonly when: When };

export type Graph = {
  /** Ids of pushing sources, and `GENERATE`. Each is also the id of its stage. */
  readonly sources: readonly string[];
  /** Name of the stream of the built-in source. A pipeline that is created again gets a new one. */
  readonly generated: string;
  /** In topological order. */
  readonly stages: readonly GraphStage[];
  readonly edges: readonly GraphEdge[];
  readonly deadLetterSink: "none" | "only" | "keep";
  readonly maxRetries: number;
  readonly maxBufferedRecords: number;
  readonly overflows: boolean;
  /** 0 for any node. */
  readonly nodeId: number;
};

export const GENERATE = "generate";
export const GENERATED_COUNT = 60;
/** Takes the place of a stage id in the name of the dead-letter service. */
export const DEAD_LETTER_SINK = "sink-dead";

export function kindOf(stageId: string): StageKind {
  return stageId.split("-")[0] as StageKind;
}

export function isService(stageId: string): boolean {
  return ["sink", "transform", "splitter"].includes(kindOf(stageId));
}

/** The id of the stage at which a record enters. */
export function sourceOf({ stream }: Pick<Item, "stream">): string {
  return stream.split("/")[0]!;
}

/** What a stage makes of an item that it does not refuse. Undefined if a built-in step fails. */
export function outputsOf(stageId: string, item: Item): readonly Item[] | undefined {
  const parts = PARTS.map((part) => ({ ...item, part }));
  switch (kindOf(stageId)) {
    case "transform":
      return lotOf(`filter ${stageId}`, item) < 0.15 ? [] : [item];
    case "splitter":
      return lotOf(`split ${stageId}`, item) < 0.5 ? parts : [item];
    case "filter":
      return item.n % 23 === 0 ? undefined : item.n % 5 === 0 ? [] : [item];
    case "split":
      return parts;
    default:
      return [item];
  }
}

/** The stages that get an output of `stageId`. Undefined if a condition cannot be evaluated. */
export function nextOf({ edges }: Graph, stageId: string, { n }: Item): string[] | undefined {
  const leaving = edges.filter(({ from }) => from === stageId);
  if (n % 19 === 0 && leaving.some(({ when }) => when === "fragile")) return undefined;
  return leaving.filter(({ when }) => when !== (n % 2 === 0 ? "odd" : "even")).map(({ to }) => to);
}

/** The stages that lead to `stageId`, in order, from its source or from the last join. */
export function chainBefore(graph: Graph, stageId: string): string[] {
  const [edge, other] = graph.edges.filter(({ to }) => to === stageId);
  return edge && !other ? [...chainBefore(graph, edge.from), edge.from] : [];
}

/** Where a record goes if no service refuses it, and where an expression fails for it. */
export function walk(graph: Graph, record: Item): {
  reached: Set<string>;
  failed: Set<string>;
  arrivals: { stageId: string; part: number }[];
} {
  const arrivals: { stageId: string; part: number }[] = [];
  const [reached, failed] = [new Set<string>(), new Set<string>()];
  const visit = (stageId: string, item: Item) => {
    reached.add(stageId);
    arrivals.push({ stageId, part: item.part });
    const outputs = outputsOf(stageId, item);
    if (outputs === undefined) failed.add(stageId);
    for (const output of outputs ?? []) {
      const next = nextOf(graph, stageId, output);
      if (next === undefined) failed.add(stageId);
      for (const id of next ?? []) visit(id, output);
    }
  };
  visit(sourceOf(record), record);
  return { reached, failed, arrivals };
}
