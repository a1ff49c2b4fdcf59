/** What an edit of a pipeline means for its waiting records, dead letters and offsets. */
import type { ProblemCode } from "../../base/mod.ts";
import {
  definitionOf,
  findPlacement,
  isExactlyOnce,
  type PipelineSpec,
  placeOf,
  type Stage,
  type StageIdentity,
} from "../../model/pipeline/mod.ts";
import { identitiesOf, targetOptions } from "./identify_stages.ts";
import { inputOf, splitVersionOf } from "./delivery_ids.ts";
import { findLeftBehind, findOutdatedCopies } from "./mirror_edits.ts";
import { readsQueue } from "./reads_queue.ts";
import { findStep } from "./steps.ts";

type Identities = ReadonlyMap<string, StageIdentity>;

/** `warning`: records are likely to be repeated, skipped or left behind. */
export type EditEffect = {
  readonly severity: "note" | "warning";
  readonly message: string;
  /** Set if a job reports the warning as more than advice. */
  readonly code?: ProblemCode;
};

export type Backlog = {
  readonly waitingCount: number;
  /** By stage id. */
  readonly deadCounts: ReadonlyMap<string, number>;
  /** A job has no command for offsets, and its messages call them positions. */
  readonly isOfJob?: boolean;
};

/** Without `backlog`, only the effects of new targets, and those on offsets and mirrors. */
export function findEditEffects(
  before: PipelineSpec,
  after: PipelineSpec,
  backlog?: Backlog,
): EditEffect[] {
  const ofSources = [
    ...after.stages.filter(isBuiltInSource)
      .flatMap((source) => effectOnOffsets(source, before, after, backlog) ?? []),
    ...effectsOnMirror(before, after),
  ];
  const [old, current] = [identitiesOf(before), identitiesOf(after)];
  if (backlog === undefined) return [...effectsOfNewTargets(old, current), ...ofSources];
  return [
    ...effectsOnWaiting(backlog.waitingCount, old, current),
    ...backlog.waitingCount > 0 ? effectsOfNewTargets(old, current) : [],
    ...backlog.waitingCount > 0 ? effectsOnIds(before, after) : [],
    ...[...backlog.deadCounts].flatMap(([id, count]) => {
      const failedIn = count > 0 ? old.get(id) : undefined;
      return (failedIn && effectOnDeadLetters(count, failedIn, current)) ?? [];
    }),
    ...ofSources,
  ];
}

function isBuiltInSource({ stageType, builtin }: Stage): boolean {
  return stageType === "source" && builtin !== "";
}

function targetOf(stage: Stage): string {
  // These have no required option, since either of two will do.
  return definitionOf(stage, [...targetOptions(stage), "topic", "topics", "table", "query"]);
}

function effectOnOffsets(
  source: Stage,
  before: PipelineSpec,
  after: PipelineSpec,
  backlog: Backlog | undefined,
): EditEffect | undefined {
  const { id } = source;
  const sources = before.stages.filter(isBuiltInSource);
  const own = sources.find((it) => it.id === id);
  if (own?.builtin === source.builtin && readsQueue(own) !== readsQueue(source)) {
    const message = `source ${id} changes between a log and a work queue, which have separate ` +
      "progress; it can read again what its stream still has";
    return { ...warning(message), code: "input_read_again" };
  }
  // The broker has the progress.
  if (readsQueue(source)) return undefined;
  const ofOptions = own?.builtin === source.builtin
    ? findStep("source", source.builtin)?.edits?.describe?.({
      changed: [...own.config.keys(), ...source.config.keys()].filter((name) =>
        own.config.get(name) !== source.config.get(name)
      ),
      previous: own.config,
      config: source.config,
      hasDeadLetters: (backlog?.deadCounts.get(id) ?? 0) > 0,
      hasExactlyOnce: after.stages.some(isExactlyOnce),
    })
    : undefined;
  const effect = ofOptions === undefined ? undefined : warning(`source ${id} ${ofOptions}`);
  if (own !== undefined && targetOf(own) === targetOf(source)) return effect;
  const offsets = backlog?.isOfJob ? "positions" : "offsets";
  const isSame = (stage: Stage) => targetOf(stage) === targetOf(source);
  const former = sources.find((it) =>
    isSame(it) && !after.stages.some((stage) => stage.id === it.id && isSame(stage))
  );
  if (former !== undefined) {
    const message =
      `source ${id} reads its input again, since its ${offsets} are stored under the id ${former.id}; ` +
      `set id: ${former.id} to keep them`;
    return { ...warning(message), code: "input_read_again" };
  }
  if (effect !== undefined) return effect;
  return own === undefined ? note(`source ${id} is new, and starts without offsets`) : warning(
    `source ${id} has another input, but keeps its ${offsets}; give it a new id to start without them`,
  );
}

function effectsOnMirror(before: PipelineSpec, after: PipelineSpec): EditEffect[] {
  return [...findLeftBehind(before, after), ...findOutdatedCopies(before, after)].map(warning);
}

/** Two addresses can name one target, and nothing tells that from here. */
function effectsOfNewTargets(old: Identities, current: Identities): EditEffect[] {
  const known = new Set(old.values().map(({ key }) => key));
  const kept = new Set(current.values().map(({ key }) => key));
  const left = old.values().filter(({ key, stage }) =>
    stage.stageType === "sink" && !kept.has(key)
  );
  const kinds = new Set(left.map(({ stage }) => stage.builtin));
  return current.values()
    .filter(({ key, stage }) => stage.stageType === "sink" && !known.has(key))
    .filter(({ stage }) => kinds.has(stage.builtin) && !isExactlyOnce(stage))
    .map(({ stage }) =>
      warning(
        `sink ${stage.id} counts as a new target, which gets all waiting records; ` +
          "if it is the old one under another address, it can get some a second time",
      )
    ).toArray();
}

/** A waiting record can be written already, while another sink lacks it. */
function effectsOnIds(before: PipelineSpec, after: PipelineSpec): EditEffect[] {
  const hadSplit = before.stages.some(({ builtin }) =>
    findStep("transform", builtin)?.splitsRecords
  );
  const hasNewParts = hadSplit && splitVersionOf(before) !== splitVersionOf(after);
  const hasNewPath = before.stages.filter(isBuiltInSource)
    .some((it) => inputOf(it, 0) !== inputOf(after.stages.find(({ id }) => id === it.id), 0));
  return after.stages.filter(isExactlyOnce).flatMap((sink) => {
    const old = before.stages.find((it) => targetOf(it) === targetOf(sink)) ??
      before.stages.find(({ id, builtin }) => id === sink.id && builtin === sink.builtin);
    const repeats = (cause: string): EditEffect =>
      warning(`sink ${sink.id} can write waiting records a second time, ${cause}`);
    if (old === undefined) return [];
    if (!isExactlyOnce(old)) return repeats("since it has no ids from before exactlyOnce");
    if (targetOf(old) !== targetOf(sink)) return repeats("if its new target is the same table");
    if (hasNewPath) return repeats("since their ids have the old path of the source");
    return hasNewParts ? repeats("if the edit changes their items or removes a split") : [];
  });
}

function effectsOnWaiting(count: number, old: Identities, current: Identities): EditEffect[] {
  const sinks = (identities: Identities) =>
    [...identities.values()].filter(({ stage }) => stage.stageType === "sink");
  const routes = (identities: Identities) =>
    sinks(identities).map(({ key, input }) => `${key} ${input}`).sort().join();
  if (count === 0 || routes(old) === routes(current)) return [];
  const records = count === 1 ? "1 waiting record" : `${count} waiting records`;
  const removed = sinks(old).filter((sink) =>
    findPlacement(current, sink.stage.id, placeOf(sink)).kind === "removed"
  );
  return [
    note(
      `${records} will pass the new version, to each sink that has not written ${
        count === 1 ? "it" : "them"
      }`,
    ),
    ...removed.map(({ stage }) =>
      warning(`${records} will not reach the removed sink ${stage.id}`)
    ),
  ];
}

function effectOnDeadLetters(
  count: number,
  failedIn: StageIdentity,
  current: Identities,
): EditEffect | undefined {
  const { id } = failedIn.stage;
  const letters = `${count === 1 ? "1 dead letter" : `${count} dead letters`} of ${id}`;
  const placement = findPlacement(current, id, placeOf(failedIn));
  switch (placement.kind) {
    case "removed":
      return warning(`${letters} cannot be replayed without that stage`);
    case "mixed":
      return warning(
        `${letters} can be replayed only with --force, since steps change both before it and from it on`,
      );
    case "earlier":
      return warning(`a replay of ${letters} skips the changes before that stage`);
    case "current": {
      const { path } = placement;
      const own = current.get(path.at(-1) ?? "");
      if (path.length > 1) return note(`a replay of ${letters} starts at ${path[0]}`);
      const hasMoved = own?.stage.stageType === "sink" && own.key !== failedIn.key;
      return hasMoved ? note(`a replay of ${letters} goes to its new target`) : undefined;
    }
  }
}

function note(message: string): EditEffect {
  return { severity: "note", message };
}

function warning(message: string): EditEffect {
  return { severity: "warning", message };
}
