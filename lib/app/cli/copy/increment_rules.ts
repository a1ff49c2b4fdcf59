/** What a copy that continues needs of its flags, and of targets that earlier runs have written. */
import type { Message } from "../../../base/mod.ts";
import type { Origin, TablePlan, Target, WrittenStep } from "../../../steps/mod.ts";
import { UsageError } from "../errors.ts";
import type { IncrementState } from "./increment_state.ts";
import type { CopySteps } from "./manifest.ts";
import type { CopyRequest } from "./request.ts";

export type Route = Pick<IncrementState, "from" | "to" | "pattern">;
export type Targets = IncrementState["targets"];
export type Level = NonNullable<Targets[number]["level"]>;

/** `hasAppend`: the user accepts whatever the targets have. */
export type TargetRules = {
  readonly dataDir: string;
  readonly isDatabase: boolean;
  readonly hasAppend: boolean;
  readonly hasKey: boolean;
  readonly isFromStart: boolean;
};

const START_OR_APPEND =
  "--from-start to copy everything again, or --append to write only what is new";

/** Throws UsageError if such a copy could not continue. */
export function checkIncrement(origin: Origin, target: Target, request: CopyRequest): void {
  if (origin.kind === "files") {
    if (origin.readWholeAs === undefined) return;
    throw new UsageError(
      `--data-dir: ${origin.readWholeAs} is always read whole; remove the flag and use --key, or ` +
        "put its files into a folder",
    );
  }
  const { cursor, query, tables: [table = "*", ...others], exclude, existing } = request;
  if (query === undefined && (/[*?]/.test(table) || others.length + exclude.length > 0)) {
    throw new UsageError(
      "--data-dir: continues one table or query; choose it with --table or --query, and give each " +
        "its own directory",
    );
  }
  if (cursor.length === 0) {
    throw new UsageError(
      "--data-dir: needs --cursor COLUMN, which rises with every new or changed row, such as " +
        "updated_at or a serial id",
    );
  }
  if (target.kind === "database" && existing.kind !== "update") {
    throw new UsageError(
      "--cursor: needs --key COLUMNS, such as the primary key, so that a row which has changed or " +
        "is read again is not written twice",
    );
  }
}

/**
 * Says what must stay the same between runs. That is not the address of a server, which can move: the source notices
 * another database by itself, and `findTargetRefusals` another target.
 */
export function routeOf(origin: Origin, { source, sink }: CopySteps): Route {
  const isPattern = origin.kind === "files" && origin.id === undefined && "path" in source.options;
  const from = describeStep(source);
  return {
    // A file keeps its offset under every pattern that spells its folder the same way.
    from: isPattern ? from.replace(/[^/]*$/, "*") : from,
    to: describeStep(sink),
    pattern: isPattern && /^\*[.\w]+$/.test(origin.name) ? origin.name : undefined,
  };
}

function describeStep(
  { name, options: { bucket, prefix = "", path, table } }: WrittenStep,
): string {
  const place = bucket === undefined ? `${path ?? name}` : `s3://${bucket}/${prefix}`;
  return table === undefined ? place : `table ${table} of ${place}`;
}

/** Says why the offsets of `earlier` do not apply; undefined if they do. */
export function findRouteChange(earlier: Route, now: Route, dataDir: string): string | undefined {
  const side = (["from", "to"] as const).find((it) => earlier[it] !== now[it]);
  if (side === undefined) return undefined;
  const show = (text: string): string => text.replaceAll("${record.metadata.table}", "*");
  return `${dataDir} continues a copy ${side} ${show(earlier[side])}, not ${side} ${
    show(now[side])
  }; write that as before, give this copy its own --data-dir, or add --from-start`;
}

/** `levels`: those that the targets have now, by name. */
export function findTargetRefusals(
  plans: readonly TablePlan[],
  known: Targets,
  levels: ReadonlyMap<string, number | undefined>,
  { dataDir, isDatabase, hasAppend, hasKey, isFromStart }: TargetRules,
): Message[] {
  return plans.flatMap(({ name, hasData }) => {
    if (hasAppend || hasData === undefined) return [];
    const subject = isDatabase ? `table ${name}` : name;
    const earlier = known.find((it) => it.name === name);
    if (isFromStart && earlier === undefined && hasData && !hasKey) {
      return {
        text: `${subject} has data, to which --from-start would add all rows again; empty it first`,
      };
    }
    if (earlier === undefined && hasData && !hasKey) {
      const update = isDatabase ? " --key COLUMNS to update it," : "";
      const remedy = `add --append to keep it,${update} or empty it`;
      return { text: `${subject} has data that is not from the runs in ${dataDir}; ${remedy}` };
    }
    if (earlier?.isFilled && !hasData) {
      const problem = "is missing or empty, although earlier runs have written to it";
      return { text: `${subject} ${problem}; add ${START_OR_APPEND}` };
    }
    if ((levels.get(name) ?? Infinity) >= (earlier?.level?.value ?? 0)) return [];
    const problem = isDatabase
      ? "is in a database that lacks the last run, such as an older backup or another database"
      : "is smaller than after the last run";
    const remedy = hasKey ? "add" : "empty it and add";
    return { text: `${subject} ${problem}, so rows can be missing; ${remedy} ${START_OR_APPEND}` };
  });
}

/** Adds the targets of a plan. `getsRows`: they have rows that the plan has not seen. */
export function withTargets(
  known: Targets,
  plans: readonly TablePlan[],
  getsRows: boolean,
  levels: ReadonlyMap<string, Level | undefined>,
): Targets {
  const targets = new Map(known.map((it) => [it.name, it]));
  for (const { name, hasData = false } of plans) {
    const isFilled = targets.get(name)?.isFilled || hasData || getsRows;
    targets.set(name, { name, isFilled, level: levels.get(name) });
  }
  return [...targets.values()];
}
