import type { ControlPlane } from "../../cluster/node/api.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import {
  adviceOf,
  type FindExposures,
  type HostContext,
  type Notice,
  StageNotices,
} from "../../steps/mod.ts";
import {
  concealNotice,
  findExposures,
  findRenamesInTables,
  findStep,
  hidingFrom,
  MaskedColumns,
  whyRefused,
} from "../catalog/mod.ts";
import type { SourceStage } from "./source_stages.ts";

/** What the rest of its pipeline forbids a source to read or to show. Each call sees the pipeline as it is then. */
export class SourceGuard {
  readonly masked = new MaskedColumns();
  #hasPassed = false;

  constructor(
    private readonly found: Pick<SourceStage, "pipelineId" | "stage">,
    private readonly plane: Pick<ControlPlane, "localState">,
    private readonly context: Omit<HostContext, "status">,
    private readonly signal: AbortSignal,
  ) {}

  readonly whyRefused = (): string | undefined => {
    const spec = this.#spec;
    return spec && whyRefused(spec, this.found.stage.id);
  };

  readonly conceal = (notice: Notice): Notice => {
    const spec = this.#spec;
    return spec === undefined ? notice : concealNotice(spec, this.found.stage.id, notice);
  };

  readonly feedsMask = (): boolean => {
    const spec = this.#spec;
    return spec !== undefined && hidingFrom(spec, this.found.stage.id).length > 0;
  };

  readonly findExposures: FindExposures = async (tables, unread) => {
    const { found: { stage }, context, masked, signal } = this;
    const spec = this.#spec;
    if (spec === undefined) return [];
    const source = { spec, sourceId: stage.id, tables, unread, advice: adviceOf(context.mode) };
    // Without earlier columns, the targets are the witness. A job that has plans asks them there.
    const hasPlans = context.mode.job !== undefined && !findStep("source", stage.builtin)?.changes;
    const asksTargets = !this.#hasPassed && !masked.isRestored && !hasPlans;
    const status = new StageNotices(context.clock);
    const lost = asksTargets
      ? await findRenamesInTables(source, { ...context, status }, signal)
      : [];
    this.#hasPassed ||= lost.length === 0;
    return [...findExposures(source), ...lost, ...masked.update(source)];
  };

  /** Undefined while the source of a deleted pipeline stops. */
  get #spec(): PipelineSpec | undefined {
    return this.plane.localState.pipelines.get(this.found.pipelineId)?.spec;
  }
}
