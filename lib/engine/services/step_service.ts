import { type Clock, type Timers } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { isExactlyOnce, type PipelineSpec, type Stage } from "../../model/pipeline/mod.ts";
import { isSuccess, type RecordList, type StepRecord } from "../../model/record/mod.ts";
import {
  canReadAgain,
  concealNotice,
  findStep,
  hidingStagesOf,
  type OpenStep,
  openStep,
  whyRefused,
} from "../catalog/mod.ts";
import {
  type Backlog,
  type ClusterMemory,
  findFailureKind,
  fromStageConfig,
  type HostContext,
  type JoinPass,
  type LoadJournal,
  type Mode,
  type Notice,
  PermanentError,
  StageNotices,
  StepUnavailableError,
} from "../../steps/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { JobKeys } from "../keys/job_keys.ts";
import { JobSink, type WriteGate } from "./job_sink.ts";
import { findRequestScope } from "./request_scope.ts";
import { SharedBackoff, type SharedBackoffOptions } from "./shared_backoff.ts";
import { SinkWitness } from "./sink_witness.ts";
import type { StageResults, StageService } from "./stage_service.ts";

/** What built-in steps may use on this node. */
export type StepAccess =
  & Pick<
    HostContext,
    | "mode"
    | "files"
    | "spoolDir"
    | "env"
    | "http"
    | "listenAddresses"
    | "freeMemoryBytes"
    | "mirrors"
  >
  & {
    readonly onLoss?: (pipelineId: string) => void;
    /** Gets every notice of a step in a job, and its permanent errors. */
    readonly onNotice?: (pipelineId: string, stageId: string, notice: Notice) => void;
    /** See `SinkContext.journal`; by pipeline. */
    readonly journals?: ReadonlyMap<string, LoadJournal>;
    readonly beforeWrite?: WriteGate | undefined;
    readonly jobKeys?: JobKeys | undefined;
  };

export type StepServiceOptions = SharedBackoffOptions & {
  readonly pipelineId: string;
  readonly access: StepAccess;
  /** Returns the pipeline as it is now. */
  readonly spec?: () => PipelineSpec;
  /** For a sink with `exactlyOnce`, or one that `identifiesRequests`. */
  readonly plane?: ControlPlane;
  readonly backlog?: Backlog | undefined;
  readonly watchDeadLetters?: ((listener: (record: StepRecord) => void) => void) | undefined;
  readonly takesDeadLetters?: boolean;
  readonly findPartition?: ClusterMemory["findPartition"];
  readonly isStopping?: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
};

/** A built-in transform or sink, which runs in this process. */
export class StepService implements StageService {
  readonly serviceId = "";
  readonly notices: StageNotices;
  /** Set for a sink in a job. */
  readonly sink: JobSink | undefined;
  readonly #step: OpenStep | undefined;
  readonly #backoff: SharedBackoff;
  readonly #witness: SinkWitness | undefined;
  #openCalls = 0;
  #isClosed = false;

  constructor(private readonly stage: Stage, private readonly options: StepServiceOptions) {
    const { access, pipelineId, clock, timers, rng, logger, plane, spec } = options;
    const kind = findStep(stage.stageType === "sink" ? "sink" : "transform", stage.builtin);
    this.#witness = plane && kind?.role === "sink" && kind.exactlyOnce && isExactlyOnce(stage)
      ? new SinkWitness(stage.id, { ...options, plane })
      : undefined;
    this.#backoff = new SharedBackoff(options);
    const status = this.notices = new StageNotices(clock, {
      onWarning: (text) => logger.warn(text, { pipeline: pipelineId, stage: stage.id }),
      onLoss: () => access.onLoss?.(pipelineId),
      onNotice: (notice) => access.onNotice?.(pipelineId, stage.id, notice),
    });
    const context = {
      ...access,
      pipelineId,
      stageId: stage.id,
      stage,
      isStopping: options.isStopping ?? (() => false),
      clock,
      timers,
      rng,
      logger,
      status,
      backlog: options.backlog,
      watchDeadLetters: options.watchDeadLetters,
      takesDeadLetters: options.takesDeadLetters,
      memory: this.#witness,
      journal: options.takesDeadLetters ? undefined : access.journals?.get(pipelineId),
      keptKeys: access.jobKeys?.of(pipelineId, stage.id),
      ...spec && {
        whyRefused: () => whyRefused(spec(), stage.id),
        conceal: (notice: Notice) => concealNotice(spec(), stage.id, notice),
        canReadAgain: () => canReadAgain(spec()),
        hiddenByOthers: () =>
          hidingStagesOf(spec()).find((it) => it.stage.id === stage.id)?.others ?? [],
      },
      requestScope: () =>
        plane && findRequestScope(plane.localState, pipelineId, stage.id, access.mode),
    };
    const written = fromStageConfig(stage.config);
    if (kind?.role === "sink" && access.mode.job !== undefined) {
      // A sink that is opened again writes only a part of the input.
      const part: Mode = { kind: "continuing_job", job: access.mode.job };
      const sink = this.sink = new JobSink(
        stage.id,
        (ending, other) =>
          openStep(kind, other ?? written, {
            ...context,
            ending,
            mode: other ? part : access.mode,
          }),
        access.beforeWrite,
      );
      this.#step = {
        ...sink.own.step,
        call: (records, signal) => sink.call(records, signal),
        probe: (signal) => sink.probe(signal),
        close: () => sink.close(),
      };
    } else this.#step = kind && openStep(kind, written, context);
    if (options.takesDeadLetters && kind?.files?.isLocal) {
      // Opening the sink restricts the files that exist. The first dead letter reports an error.
      this.#step?.use(() => Promise.resolve()).catch(() => {});
    }
  }

  get openCalls(): number {
    return this.#openCalls;
  }

  /** On the monotonic clock. */
  get backoffUntil(): number {
    return this.#backoff.until;
  }

  get hasFailed(): boolean {
    return this.#backoff.hasFailed;
  }

  /** Whether the stage runs the same step with the same options. */
  runs({ builtin, stageType, config, ordering, parallelism, batch }: Stage): boolean {
    const { stage } = this;
    return builtin === stage.builtin && stageType === stage.stageType &&
      ordering === stage.ordering && parallelism === stage.parallelism &&
      (stageType !== "sink" || batch.maxRecords === stage.batch.maxRecords) &&
      config.size === stage.config.size &&
      [...config].every(([name, value]) => stage.config.get(name) === value);
  }

  async call(records: RecordList, signal: AbortSignal): Promise<StageResults> {
    const results = await this.#use(signal, (step) => step.call(records, signal));
    if (results.length !== records.length) {
      throw new Error(`returned ${results.length} results for ${records.length} records`);
    }
    return { results, unmatchedCount: 0 };
  }

  /** Only a transform in a pass has this method. Fails as `call` does. */
  readonly join: JoinPass = (count, signal, pass) =>
    this.#use(signal, (step) => step.join(count, signal, pass));

  async probe(signal: AbortSignal): Promise<void> {
    await this.#use(signal, (step) => step.probe(signal));
  }

  /** Audits a sink with `exactlyOnce`. Fails as `call` does. */
  async audit(signal: AbortSignal): Promise<void> {
    if (this.#witness === undefined || this.#isClosed) return;
    await this.#use(signal, (step) => step.use((sink) => sink.audit(signal)));
  }

  /** Calls in progress end first. */
  close(): void {
    this.#isClosed = true;
    this.#backoff.reset();
    this.#closeIfIdle();
  }

  async #use<T>(signal: AbortSignal, task: (step: OpenStep) => Promise<T>): Promise<T> {
    const step = this.#step;
    if (step === undefined) {
      // A newer version has created the pipeline.
      const message = `this version has no built-in step ${JSON.stringify(this.stage.builtin)}`;
      throw new StepUnavailableError(message);
    }
    this.#openCalls++;
    this.#backoff.onCall();
    try {
      const result = await task(step);
      this.#backoff.reset();
      return result;
    } catch (error) {
      const unavailable = error instanceof StepUnavailableError ? error : undefined;
      if (unavailable?.results.some(isSuccess)) this.#backoff.reset();
      if (!signal.aborted) this.#backoff.onFailure(unavailable?.address);
      if (error instanceof PermanentError) {
        const { access, pipelineId } = this.options;
        const cause = { text: error.message, failureKind: findFailureKind(error) };
        access.onNotice?.(pipelineId, this.stage.id, {
          kind: "wait",
          key: "call",
          isPermanent: true,
          ...cause,
        });
      }
      throw error;
    } finally {
      this.#openCalls--;
      this.#closeIfIdle();
    }
  }

  #closeIfIdle(): void {
    if (!this.#isClosed || this.#openCalls > 0) return;
    this.#witness?.close();
    // There is nothing left to do if the system behind the step does not answer.
    this.#step?.close().catch(() => {});
  }
}
