/** Connects a cut-over to the source and the sink of its pipeline. */
import { ConveyorError } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { findUnusedConversions } from "../../databases/mod.ts";
import {
  cutOver,
  CutoverRefused,
  type Mapping,
  type Move,
  type MovingPipeline,
  type Plan,
  prepare,
  review,
} from "../../databases/cutover.ts";
import {
  fromStageConfig,
  type MirroredTable,
  type SinkKind,
  type SourceKind,
  writtenOptions,
} from "../../steps/mod.ts";
import { replicasOf, sourceOfChanges } from "./target_tables.ts";
import type { Mirrors, OpenMirror, TableVerdict } from "./mirrors.ts";
import { openSource, openStep } from "./open_step.ts";
import { findStep } from "./steps.ts";

export type CutoverAction = "plan" | "prepare" | "finish";

export type CutoverRequest =
  & Pick<Move, "isStrict" | "isIncremental" | "keepsSchema" | "accepted">
  & {
    readonly action: CutoverAction;
    readonly pipelineId: string;
    readonly pipeline: Pick<MovingPipeline, "deadLetters" | "history" | "nextChange" | "disable">;
    /** Undefined if no stage is blocked or paused. */
    readonly whyBlocked: () => Promise<string | undefined>;
    readonly report: (progress: string) => void;
    readonly signal: AbortSignal;
  };

/** With a problem, the pipeline is as it was. */
export type CutoverOutcome =
  & Pick<Plan, "steps" | "leftOut" | "missing" | "differences" | "problems">
  & {
    readonly schemaOrigin: Plan["schemaOrigin"] | "unknown";
    readonly verdicts: readonly TableVerdict[];
    /** The tables of which only the changed rows were compared. */
    readonly partialTables: readonly string[];
    /** Failures that have not stopped it. */
    readonly notes: readonly string[];
    /** What is left to do for the source, after `finish`. */
    readonly advice: string;
  };

const ACTIONS = { plan: review, prepare, finish: cutOver };
const NO_PLAN = { leftOut: [], missing: [], differences: [], schemaOrigin: "unknown" } as const;

export async function runCutover(
  mirrors: Mirrors,
  request: CutoverRequest,
): Promise<CutoverOutcome> {
  const { action, pipelineId, signal } = request;
  let verdicts: readonly TableVerdict[] = [];
  let partialTables: readonly string[] = [];
  const notes: string[] = [];
  return await mirrors.withMirror(pipelineId, signal, async (mirror) => {
    const pipeline: MovingPipeline = {
      ...request.pipeline,
      isEnabled: mirror.spec.enabled,
      offset: mirror.offset,
      verify: async (signal, keys) => {
        partialTables = [...keys?.keys() ?? []];
        return verdicts = await mirrors.verify(pipelineId, "", false, signal, keys);
      },
      verifyTable: (table, repairs, signal) => mirrors.verify(pipelineId, table, repairs, signal),
    };
    try {
      const note = (text: string) => void notes.push(text);
      const plan = await withMove(mirror, request, { pipeline, note }, ACTIONS[action]);
      // An earlier cut-over has removed the comments by which the sink's tables are known.
      const isUnknown = plan.schemaOrigin === "own" && !pipeline.isEnabled;
      const schemaOrigin = isUnknown ? "unknown" : plan.schemaOrigin;
      const advice = action === "finish" ? adviceOf(mirror) : "";
      return { ...plan, schemaOrigin, verdicts, partialTables, notes, advice };
    } catch (error) {
      if (!(error instanceof CutoverRefused)) throw error;
      const { plan = NO_PLAN, problems } = error;
      return { ...plan, steps: [], problems, verdicts, partialTables, notes, advice: "" };
    }
  });
}

async function withMove(
  mirror: OpenMirror,
  request: CutoverRequest,
  parts: Pick<Move, "pipeline" | "note">,
  task: (move: Move) => Promise<Plan>,
): Promise<Plan> {
  const { pipelineId, isStrict, isIncremental, keepsSchema, accepted, report, signal } = request;
  const { spec, mirrorSource, contextOf } = mirror;
  const from = sourceOfChanges(spec) as Stage;
  const to = targetOf(mirror);
  const tables = await mirrorSource.tables();
  const mappings = await mappingsOf(mirror, tables, to);
  const source = openSource(
    findStep("source", from.builtin) as SourceKind,
    fromStageConfig(from.config),
    contextOf(from),
  );
  const sink = openStep(
    findStep("sink", to.builtin) as SinkKind,
    fromStageConfig(to.config),
    contextOf(to),
  );
  const unused = await findUnusedConversions({ tables, copies: mirror.copies });
  unused.forEach(parts.note);
  const { clock, timers } = contextOf(to);
  const catchUp = (ids: readonly string[]) =>
    catchUpWith(mirror, request, tables.filter((it) => ids.includes(it.sqlName)));
  const move = {
    ...parts,
    pipelineId,
    isStrict,
    isIncremental,
    keepsSchema,
    accepted,
    tables,
    mappings,
    clock,
    timers,
    report,
    signal,
    catchUp,
  };
  const run = (origin: Move["origin"], destination: Move["destination"]) =>
    task({ ...move, origin, destination }).catch((error: unknown) => {
      // The steps would report it as an error of their database.
      if (error instanceof CutoverRefused) return error;
      throw error;
    });
  const withDestination = (origin: Move["origin"]) =>
    sink.use((it) => it.withDestination(signal, (destination) => run(origin, destination)));
  const result = await source.use((it) => it.withOrigin(signal, withDestination)).finally(
    sink.close,
  );
  if (result instanceof CutoverRefused) throw result;
  return result;
}

function targetOf({ spec }: OpenMirror): Stage {
  const [target, ...more] = replicasOf(spec).filter(({ builtin }) =>
    findStep("sink", builtin)?.cutover
  );
  if (target !== undefined && more.length === 0) return target;
  throw new ConveyorError(
    "failed_precondition",
    `pipeline ${JSON.stringify(spec.id)} has ${
      target === undefined ? "no" : "more than one"
    } sink to move to; ` +
      "a cut-over needs one PostgreSQL sink with deletes",
  );
}

async function mappingsOf(
  { copies, spec, mirrorSource }: OpenMirror,
  tables: readonly MirroredTable[],
  to: Stage,
): Promise<Mapping[]> {
  const at = replicasOf(spec).indexOf(to);
  const mappings: Mapping[] = [];
  const problems = mirrorSource.skipped.map(({ problem }) => problem);
  if (tables.length + problems.length === 0) {
    problems.push(`the source reads no table; see \`describe pipeline ${spec.id}\``);
  }
  const targets = new Set<string>();
  for (const table of tables) {
    const target = (await copies.of(table))[at] ?? "";
    const copy = typeof target === "string" ? target : await target.find();
    const obstacle = typeof copy === "string" ? copy : copy.obstacle ??
      (targets.has(copy.table) ? `other tables write to table ${copy.table} too` : undefined);
    if (typeof copy === "string" || obstacle !== undefined) {
      problems.push(
        `table ${table.sqlName} cannot be compared: ${obstacle}; a cut-over needs one equal copy of each table`,
      );
      continue;
    }
    targets.add(copy.table);
    const changed = table.shape.fields.map(({ name }) => name).filter((name) =>
      !copy.names.has(name)
    );
    const { names, conversions } = copy;
    mappings.push({ source: table.sqlName, target: copy.table, names, changed, conversions });
  }
  if (problems.length > 0) throw new CutoverRefused(problems);
  return mappings;
}

/** A disabled pipeline reads nothing; `verify` then tells whether it had all changes. */
async function catchUpWith(
  { spec, catchUp }: OpenMirror,
  { action, report, whyBlocked }: CutoverRequest,
  tables: readonly MirroredTable[],
): Promise<void> {
  if (!spec.enabled) return;
  for (const table of tables) {
    while (!await catchUp(table)) {
      const reason = await whyBlocked();
      // A first read can take hours, and the application runs meanwhile.
      if (action === "prepare" && reason === undefined) {
        report(`still waiting for table ${table.sqlName}`);
        continue;
      }
      const remedy = reason ?? `see \`describe pipeline ${spec.id}\``;
      throw new CutoverRefused([
        `the mirror does not catch up; ${remedy}`,
      ]);
    }
  }
}

function adviceOf({ spec }: OpenMirror): string {
  const stage = sourceOfChanges(spec) as Stage;
  const kind = findStep("source", stage.builtin) as SourceKind;
  const manual = kind.remoteState?.manualCleanUp(
    writtenOptions(kind, stage.config),
    stage.selector.serviceName,
  );
  const remove = `run \`delete pipeline ${spec.id}\``;
  return manual === undefined ? remove : `${remove}, which frees the source; otherwise ${manual}`;
}
