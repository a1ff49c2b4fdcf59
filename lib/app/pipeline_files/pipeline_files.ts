import {
  ConveyorError,
  createProblem,
  messageOf,
  type Millis,
  type Problem,
} from "../../base/mod.ts";
import {
  type CompiledJob,
  type CompiledPipeline,
  formatManifestError,
  loadManifests,
  type Manifests,
} from "../../model/manifest/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { findUnchanged, type StoreCommand } from "../../cluster/state/mod.ts";
import {
  findEditEffects,
  findNewerFeature,
  findPathOwners,
  MANIFEST_STEPS,
  toReplacement,
  validateForNodes,
  validateNode,
  validatePushPaths,
} from "../../engine/catalog/mod.ts";
import type { LogEnv } from "../../base/telemetry/mod.ts";
import { applyJob } from "./apply_job.ts";
import { type SettledFile, SettledFiles } from "./settled_files.ts";

export type PipelineFilesOptions = LogEnv & {
  readonly dir: string;
  readonly plane: ControlPlane;
};

const POLL_INTERVAL_MS: Millis = 1_000;
/** While a file is changing. */
const SHORT_POLL_INTERVAL_MS: Millis = 50;

/** Applies the manifests in a directory whenever they change. */
export class PipelineFiles {
  /** What was applied last, to notice changes. */
  #applied: string | undefined;
  /** Files of the pipelines and jobs that were applied. */
  #files: ReadonlyMap<string, string> = new Map();
  #lastError = "";
  /** Files that were unreadable, invalid or refused at their last change. */
  readonly #failedFiles = new Set<string>();
  /** Why a pipeline or job can be applied only later. */
  #postponed: string | undefined;
  #cancelTimer = () => {};
  #isStopped = false;
  readonly #settled: SettledFiles;

  private constructor(private readonly options: PipelineFilesOptions) {
    this.#settled = new SettledFiles(options.dir, options.clock);
  }

  static start(options: PipelineFilesOptions): PipelineFiles {
    const files = new PipelineFiles(options);
    void files.#run();
    return files;
  }

  fileOf(pipelineId: string): string | undefined {
    return this.#files.get(pipelineId);
  }

  /** The errors stay in the log, since they can quote a manifest that a client may not see. */
  get problems(): Problem[] {
    const paths = [...this.#failedFiles, ...this.#lastError === "" ? [] : [this.options.dir]];
    return paths.map((path) =>
      createProblem("manifest_not_applied", { text: `cannot apply ${path}` })
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  async #run(): Promise<void> {
    const { logger, timers, dir } = this.options;
    try {
      await this.#applyChanges();
      this.#lastError = "";
    } catch (error) {
      const message = messageOf(error);
      if (message !== this.#lastError) {
        logger.error("cannot apply the pipelines; retrying", { dir, error: message });
      }
      this.#lastError = message;
    }
    if (!this.#isStopped) {
      const intervalMs = this.#settled.isSettling ? SHORT_POLL_INTERVAL_MS : POLL_INTERVAL_MS;
      this.#cancelTimer = timers.after(intervalMs, () => void this.#run());
    }
  }

  async #applyChanges(): Promise<void> {
    const { logger } = this.options;
    const found = await this.#settled.read();
    if (found === undefined) return;
    const stamps = found.map(({ path, stamp }) => `${path} ${stamp}`).join("\n");
    if (stamps === this.#applied) return;
    this.#failedFiles.clear();
    const files = found.flatMap((one) => {
      if ("file" in one) return one.file;
      this.#failedFiles.add(one.path);
      logger.error("cannot read a manifest", { file: one.path, error: one.error });
      return [];
    });
    const served = [...this.options.plane.localState.pipelines.values()].map(({ spec }) => spec);
    const { pipelines, jobs, errors } = loadManifests(files, MANIFEST_STEPS, served);
    for (const error of errors) logger.error(`invalid manifest: ${formatManifestError(error)}`);
    for (const { file } of errors) this.#failedFiles.add(file);
    this.#postponed = undefined;
    // Another manifest may give up the push path that one of these takes.
    const last = pipelines.filter((pipeline) => this.#findPathConflict(pipeline) !== undefined);
    for (const pipeline of pipelines) if (!last.includes(pipeline)) await this.#apply(pipeline);
    for (const pipeline of last) await this.#apply(pipeline);
    for (const job of jobs) await this.#applyJob(job);
    this.#warnOfMissing({ pipelines: [...pipelines, ...jobs], errors }, found);
    if (this.#postponed !== undefined) {
      throw new ConveyorError("failed_precondition", this.#postponed);
    }
    this.#applied = stamps;
  }

  /** A refusal concerns this pipeline only; all other errors are thrown, to try again. */
  async #apply(pipeline: CompiledPipeline): Promise<void> {
    const { plane, logger } = this.options;
    const { spec: { id }, setsEnabled, location } = pipeline;
    const fields = { pipeline: id, file: location.file };
    const change = await plane.read(({ pipelines }) => {
      const current = pipelines.get(id);
      const spec = toReplacement(pipeline, current?.spec);
      const { enabled } = setsEnabled ? spec : current?.spec ?? spec;
      const command: StoreCommand = current === undefined ? { type: "create_pipeline", spec } : {
        type: "update_pipeline",
        spec: { ...spec, enabled },
        expectedVersion: BigInt(current.version),
      };
      return findUnchanged(pipelines, command) === undefined
        ? { command, spec, stored: current?.spec }
        : undefined;
    }, { consistency: "linearizable" });
    if (change === undefined) return;
    const { command, spec, stored } = change;
    const { members } = await plane.status();
    const [error] = validateNode(spec, members);
    const refusal = error
      ? `spec.node: ${error.message}`
      : validateForNodes(spec)[0]?.message ?? this.#findPathConflict({ spec });
    if (refusal !== undefined) {
      this.#failedFiles.add(location.file);
      logger.error("pipeline refused", { ...fields, error: refusal });
      return;
    }
    const { featureVersion } = plane.localState;
    const newer = members.length > 1 ? findNewerFeature(spec, featureVersion) : undefined;
    if (newer !== undefined) return void (this.#postponed = `${spec.id}: ${newer}`);
    try {
      await plane.propose(command);
      logger.info(
        command.type === "create_pipeline" ? "pipeline created" : "pipeline updated",
        fields,
      );
      for (const { severity, message } of stored ? findEditEffects(stored, spec) : []) {
        logger[severity === "warning" ? "warn" : "info"](message, fields);
      }
    } catch (error) {
      const isRefused = error instanceof ConveyorError &&
        (error.code === "invalid_argument" || error.code === "failed_precondition");
      if (!isRefused) throw error;
      this.#failedFiles.add(location.file);
      logger.error("pipeline refused", { ...fields, error: error.message });
    }
  }

  async #applyJob(job: CompiledJob): Promise<void> {
    const { plane, logger } = this.options;
    const { spec: { id }, location: { file } } = job;
    const outcome = await applyJob(plane, job);
    switch (outcome.action) {
      case "unchanged":
        return;
      case "postponed":
        return void (this.#postponed ??= `${id}: ${outcome.reason}`);
      case "refused":
        this.#failedFiles.add(file);
        return logger.error("job refused", { job: id, file, error: outcome.reason });
      default:
        logger.info(`job ${outcome.action}`, { job: id, file });
    }
  }

  #findPathConflict({ spec }: Pick<CompiledPipeline, "spec">): string | undefined {
    const owners = findPathOwners(spec, this.options.plane.localState.pipelines);
    return validatePushPaths(spec, owners)[0]?.message;
  }

  #warnOfMissing(
    { pipelines, errors }: Pick<Manifests, "pipelines" | "errors">,
    found: readonly SettledFile[],
  ): void {
    const { logger, plane } = this.options;
    const broken = new Set(found.filter((it) => "error" in it).map(({ path }) => path));
    // An error in another file can be that of a step which the pipeline uses.
    const replaced = new Set(pipelines.map(({ location }) => location.file));
    for (const { path } of errors.length > 0 ? found : []) {
      if (!replaced.has(path)) broken.add(path);
    }
    for (const { file } of errors) broken.add(file);
    const current = new Map(pipelines.map(({ spec, location }) => [spec.id, location.file]));
    for (const [pipeline, file] of this.#files) {
      const kind = plane.localState.jobs.get(pipeline) === undefined ? "pipeline" : "job";
      const isStored = kind === "job" || plane.localState.pipelines.get(pipeline) !== undefined;
      if (current.has(pipeline) || !isStored) continue;
      // A manifest with an error has been reported already.
      if (broken.has(file)) current.set(pipeline, file);
      else {
        logger.warn(`the manifest of a ${kind} is gone; the ${kind} stays until it is deleted`, {
          [kind]: pipeline,
          file,
        });
      }
    }
    this.#files = current;
  }
}
