import { NO_BYTES } from "../../base/mod.ts";
import {
  compileCondition,
  type Condition,
  isExactlyOnce,
  type PipelineSpec,
  type RoutingRule,
  type Stage,
  type StageIdentity,
} from "../../model/pipeline/mod.ts";
import { EvaluationContext } from "../../model/expressions/mod.ts";
import { type RecordList, sourceErrorOf, StepRecord } from "../../model/record/mod.ts";
import { findStep, identitiesOf, runsInPass } from "../catalog/mod.ts";

/** A pass recurses through its stages. */
const MAX_PASS_STAGES = 50;

type Matcher = (record: EvaluationContext) => boolean;

/** `matches` is undefined if the route takes all records. */
type OnCondition = (stageId: string) => void;
type Route = { readonly matches: Matcher | undefined; readonly target: string };

/** Routes of one version of a pipeline, with compiled conditions. Stages are named by their ids. */
export class PipelineRoutes {
  /** Transforms and sinks in topological order. */
  readonly stages: readonly Stage[];
  readonly hasExactlyOnce: boolean;
  /** By stage: the sinks that its records can reach, and that tell branches apart. */
  readonly #exactSinks = new Map<string, ReadonlySet<string>>();
  /** By stage: the built-in transforms that run in one call with it, itself included. */
  readonly #passes = new Map<string, Stage[]>();
  /** Edges by stage. */
  readonly #edges = new Map<string, readonly Route[]>();
  /** Routing rules by stage, grouped by priority, highest first. */
  readonly #rules = new Map<string, readonly (readonly Route[])[]>();
  /** Targets of stages whose routes have no conditions. */
  readonly #unconditional = new Map<string, readonly string[]>();
  #identities: ReadonlyMap<string, StageIdentity> | undefined;

  constructor(readonly spec: PipelineSpec) {
    const edges = Map.groupBy(spec.edges, ({ fromStage }) => fromStage);
    for (const { id, routingRules } of spec.stages) {
      const routes = (edges.get(id) ?? []).map(({ toStage, condition }) => ({
        matches: compileMatcher(condition),
        target: toStage,
      }));
      this.#edges.set(id, routes);
      this.#rules.set(id, groupByPriority(routingRules));
      if (this.#routesOf(id).every(({ matches }) => matches === undefined)) {
        this.#unconditional.set(
          id,
          this.#match(id, new EvaluationContext(new StepRecord(NO_BYTES))),
        );
      }
    }
    const specs = new Map(spec.stages.map((stage) => [stage.id, stage]));
    this.stages = this.#topologicalOrder().flatMap((id) => specs.get(id) ?? [])
      .filter(({ stageType }) => stageType !== "source");
    this.#findPasses();
    this.hasExactlyOnce = spec.stages.some(isExactlyOnce);
    // The parts of delivery ids are stored, so other sinks must not change them.
    const tellsBranches = this.hasExactlyOnce ? isExactlyOnce : identifiesRequests;
    for (const id of spec.stages.some(tellsBranches) ? this.#topologicalOrder().reverse() : []) {
      const sinks = this.targets(id).flatMap((to) => [...this.#exactSinks.get(to) ?? []]);
      this.#exactSinks.set(id, new Set(tellsBranches(specs.get(id) as Stage) ? [id] : sinks));
    }
  }

  /** The records for one of their `targets`. */
  branch(records: RecordList, targets: readonly string[], at: number): RecordList {
    const part = this.branchPart(targets, at);
    return part === "" ? records : records.map((it) => it.withEnvelope(it.bytes, part));
  }

  /** What gives copies that can reach the same sink different ids; "" if none is needed. */
  branchPart(targets: readonly string[], at: number): string {
    const own = this.#exactSinks.get(targets[at] ?? "");
    if (own === undefined || at === 0) return "";
    const { length } = targets.slice(0, at)
      .filter((target) => this.#exactSinks.get(target)?.isDisjointFrom(own) === false);
    return length === 0 ? "" : `>${length}`;
  }

  /** The stages of the call that runs this one, in their order. */
  passOf(stageId: string): readonly Stage[] {
    return this.#passes.get(stageId) ?? [];
  }

  get identities(): ReadonlyMap<string, StageIdentity> {
    return this.#identities ??= identitiesOf(this.spec);
  }

  /**
   * Stages that a record enters after `stageId`. Throws EvaluationError if a condition fails. Before each
   * condition, `onCondition` gets the stage that has it in a manifest.
   */
  next(stageId: string, record: EvaluationContext, onCondition?: OnCondition): readonly string[] {
    return this.#unconditional.get(stageId) ?? this.#match(stageId, record, onCondition);
  }

  /** For a built-in source, a function that says why it could not decode a record. */
  parseErrors(stageId: string): ((record: StepRecord) => string | undefined) | undefined {
    const { builtin = "" } = this.spec.stages.find(({ id }) => id === stageId) ?? {};
    if (builtin === "") return undefined;
    const traits = findStep("source", builtin)?.edits ?? {};
    return (record) => sourceErrorOf(traits, record);
  }

  /** Stages that every record enters after `stageId`; undefined if they depend on the record. */
  unconditionalNext(stageId: string): readonly string[] | undefined {
    return this.#unconditional.get(stageId);
  }

  /** All stages that records can enter after `stageId`. */
  targets(stageId: string): string[] {
    return [...new Set(this.#routesOf(stageId).map(({ target }) => target))];
  }

  /** A record whose condition fails is a dead letter as it entered its stage, so that stage starts a pass. */
  #findPasses(): void {
    const links = this.spec.stages.flatMap(({ id }) => this.targets(id).map((to) => ({ id, to })));
    const incoming = Map.groupBy(links, ({ to }) => to);
    const canJoin = (stage: Stage) => runsInPass(stage) && this.#unconditional.has(stage.id);
    for (const stage of this.stages) {
      const [link, other] = incoming.get(stage.id) ?? [];
      const pass = other === undefined ? this.#passes.get(link?.id ?? "") : undefined;
      const last = pass?.at(-1);
      const follows = pass !== undefined && last !== undefined && canJoin(last) && canJoin(stage) &&
        this.targets(last.id).length === 1 && last.ordering === stage.ordering &&
        stage.maxRecordsPerSecond === 0 && pass.length < MAX_PASS_STAGES;
      if (follows) pass.push(stage);
      this.#passes.set(stage.id, follows ? pass : [stage]);
    }
  }

  /** An edge always counts; of the rules only the highest priority that matches. */
  #match(stageId: string, record: EvaluationContext, onCondition?: OnCondition): string[] {
    const targets = new Set<string>();
    for (const { matches, target } of this.#edges.get(stageId) ?? []) {
      onCondition?.(target);
      if (!targets.has(target) && (matches?.(record) ?? true)) targets.add(target);
    }
    onCondition?.(stageId);
    for (const rules of this.#rules.get(stageId) ?? []) {
      const matching = rules.filter(({ matches }) => matches?.(record) ?? true);
      for (const { target } of matching) targets.add(target);
      if (matching.length > 0) break;
    }
    return [...targets];
  }

  #routesOf(stageId: string): Route[] {
    return [...this.#edges.get(stageId) ?? [], ...(this.#rules.get(stageId) ?? []).flat()];
  }

  /** Depth-first search, without recursion since a pipeline can be deep. */
  #topologicalOrder(): string[] {
    const finished: string[] = [];
    const visited = new Set<string>();
    const stack = this.spec.stages.map(({ id }) => ({ id, hasVisitedTargets: false })).reverse();
    for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
      if (top.hasVisitedTargets) finished.push(top.id);
      if (top.hasVisitedTargets || visited.has(top.id)) continue;
      visited.add(top.id);
      stack.push({ id: top.id, hasVisitedTargets: true });
      for (const stageId of this.targets(top.id)) {
        stack.push({ id: stageId, hasVisitedTargets: false });
      }
    }
    return finished.reverse();
  }
}

function compileMatcher(condition: Condition | undefined): Matcher | undefined {
  if (condition === undefined || condition.type === "always") return undefined;
  return compileCondition(condition);
}

function groupByPriority(rules: readonly RoutingRule[]): Route[][] {
  const groups = new Map<number, Route[]>();
  for (const { condition, targetStages, priority } of rules) {
    const matches = compileMatcher(condition);
    const group = groups.getOrInsert(priority, []);
    for (const target of targetStages) group.push({ matches, target });
  }
  return [...groups].sort(([a], [b]) => b - a).map(([, group]) => group);
}

function identifiesRequests({ stageType, builtin }: Stage): boolean {
  return stageType === "sink" && findStep("sink", builtin)?.identifiesRequests === true;
}
