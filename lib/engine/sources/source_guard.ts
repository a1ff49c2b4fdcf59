import type { ControlPlane } from "../../cluster/node/api.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { adviceOf, type FindExposures, type Mode, type Notice } from "../../steps/mod.ts";
import {
  concealNotice,
  findExposures,
  listNeededFields,
  MaskedColumns,
  whyRefused,
} from "../catalog/mod.ts";
import type { SourceStage } from "./source_stages.ts";

/** What the rest of its pipeline forbids a source to read or to show. Each call sees the pipeline as it is then. */
export class SourceGuard {
  readonly masked = new MaskedColumns();

  constructor(
    private readonly found: SourceStage,
    private readonly plane: Pick<ControlPlane, "localState">,
    private readonly mode: Mode,
  ) {}

  readonly whyRefused = (): string | undefined => {
    const spec = this.#spec;
    return spec && whyRefused(spec, this.found.stage.id);
  };

  readonly conceal = (notice: Notice): Notice => {
    const spec = this.#spec;
    return spec === undefined ? notice : concealNotice(spec, this.found.stage.id, notice);
  };

  readonly findExposures: FindExposures = (tables, unread) => {
    const spec = this.#spec;
    if (spec === undefined) return [];
    const sourceId = this.found.stage.id;
    const source = { spec, sourceId, tables, unread, advice: adviceOf(this.mode) };
    return [...findExposures(source), ...this.masked.update(listNeededFields(source))];
  };

  /** Undefined while the source of a deleted pipeline stops. */
  get #spec(): PipelineSpec | undefined {
    return this.plane.localState.pipelines.get(this.found.pipelineId)?.spec;
  }
}
