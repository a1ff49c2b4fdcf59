import { BALANCE_LIMITS, type Millis } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { findMissingReference, hasReferences, type ReferenceAccess } from "../catalog/mod.ts";
import type { RouterParts } from "../record_router.ts";
import { mobilityOf } from "./mobility.ts";

export type SecretChecksOptions = Pick<RouterParts, "clock" | "logger" | "records"> & {
  readonly stepAccess: ReferenceAccess;
  /** `missing` has changed. */
  readonly onChange: () => void;
};

/** Pipelines per sweep. A check parses the options of all steps. */
const SWEPT_PIPELINES = 100;

/** Finds the pipelines whose secrets this node lacks. */
export class SecretChecks {
  /** The reason, by pipeline. */
  readonly missing = new Map<string, string>();
  readonly #checkedAt = new WeakMap<PipelineSpec, Millis>();
  #mayHaveUnchecked = true;
  #isSweeping = false;

  constructor(private readonly options: SecretChecksOptions) {}

  onPipelinesChanged(): void {
    this.#mayHaveUnchecked = true;
  }

  /** Checks new and edited pipelines, and repeats failed checks: a file can appear at any time. */
  async sweep(): Promise<void> {
    if (this.#isSweeping || !(this.#mayHaveUnchecked || this.missing.size > 0)) return;
    const { pipelines } = this.options.records.state;
    const all = this.#mayHaveUnchecked ? Array.from(pipelines.values(), ({ spec }) => spec.id) : [];
    const due = [...new Set([...all, ...this.missing.keys()])].filter((id) => this.#isDue(id));
    this.#mayHaveUnchecked = due.length > SWEPT_PIPELINES;
    this.#isSweeping = true;
    for (const id of due.slice(0, SWEPT_PIPELINES)) await this.check(id);
    this.#isSweeping = false;
  }

  /** Returns whether this node has the secrets now. */
  async check(pipeline: string): Promise<boolean> {
    const { stepAccess, clock, logger, onChange } = this.options;
    const spec = this.#findSpec(pipeline);
    if (spec !== undefined) this.#checkedAt.set(spec, clock.monotonic());
    const reason = spec && await findMissingReference(spec, stepAccess);
    if (reason === this.missing.get(pipeline)) return reason === undefined;
    if (reason === undefined) this.missing.delete(pipeline);
    else {
      this.missing.set(pipeline, reason);
      logger.warn("this node cannot run a pipeline", { pipeline, reason });
    }
    onChange();
    return reason === undefined;
  }

  /** Whether the choice of a node for the pipeline depends on secrets. */
  isNeeded(pipelineId: string): boolean {
    return this.#findSpec(pipelineId) !== undefined;
  }

  #isDue(pipelineId: string): boolean {
    const spec = this.#findSpec(pipelineId);
    const hasFailed = this.missing.has(pipelineId);
    if (spec === undefined) return hasFailed;
    const checkedAt = this.#checkedAt.get(spec);
    if (checkedAt === undefined) return true;
    return hasFailed && this.options.clock.monotonic() - checkedAt >= BALANCE_LIMITS.retryMs;
  }

  #findSpec(pipelineId: string): PipelineSpec | undefined {
    const spec = this.options.records.state.pipelines.get(pipelineId)?.spec;
    return spec?.enabled && hasReferences(spec) && mobilityOf(spec) !== "pinned" ? spec : undefined;
  }
}
