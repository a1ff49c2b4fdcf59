/**
 * The keys of `dedupe` in the data directory. A key is written only when its record is finished and is no
 * dead letter, so no crash can leave a key that hides an undelivered row from the next run.
 */
import type { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { join } from "../../base/paths/mod.ts";
import { createProblem, FatalError, type Problem } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { KeptKeys } from "../../steps/mod.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import { syncDirectory } from "../../cluster/storage/mod.ts";
import { encodeEntry, KeyFile } from "./job_key_file.ts";
import { idOf, type Origin, originOf } from "./origin.ts";
import { listKeyScopes } from "../catalog/mod.ts";
import { PRIVATE_FILE_MODE, PRIVATE_FOLDER_MODE } from "../../base/private_files/mod.ts";

type Warn = (problem: Problem) => void;

type StageKeys = {
  readonly file: KeyFile;
  /** Keys whose records may not be finished. */
  pending: (Origin & { readonly entry: Buffer })[];
};

const SUFFIX = ".keys";
/** Exists while offsets can be ahead of the keys. */
const RUNNING = "running";

export class JobKeys {
  /** By `PIPELINE/STAGE`. */
  readonly #stages = new Map<string, StageKeys>();
  /** Dead letters, and the records that they are parts of, by `idOf`. */
  readonly #dead = new Map<string, Origin>();

  readonly #markers: string[] = [];

  private constructor(private readonly warn: Warn) {}

  /** Deletes the keys of stages that the pipelines no longer have. */
  static async open(
    dataDir: string,
    specs: readonly PipelineSpec[],
    warn: Warn,
  ): Promise<JobKeys> {
    const keys = new JobKeys(warn);
    for (const spec of specs) {
      await keys.#open(folderOf(dataDir, spec.id), spec).catch(cannotWrite(dataDir));
    }
    return keys;
  }

  static async remove(dataDir: string, pipelineId: string): Promise<void> {
    const folder = folderOf(dataDir, pipelineId);
    const names = await listKeyFiles(folder);
    for (const name of names) await Deno.remove(join(folder, name));
    await Deno.remove(join(folder, RUNNING)).catch(() => {});
    if (names.length > 0) syncDirectory(folder);
  }

  of(pipelineId: string, stageId: string): KeptKeys | undefined {
    const stage = this.#stages.get(`${pipelineId}/${stageId}`);
    return stage && {
      load: async (sinceMs, take) => {
        if (await stage.file.load(sinceMs, take)) return;
        const text = `${stage.file.path} was damaged, so duplicates of earlier runs can pass`;
        this.warn(createProblem("duplicates_pass", { pipelineId, stageId, text }));
      },
      onDeadLetter: (record) => this.onDeadLetter(record),
      add: (key, seenAt, record) => {
        const { sourceId, partition, sequence, part } = originOf(record);
        stage.pending.push({
          sourceId,
          partition,
          sequence,
          part,
          entry: encodeEntry(key, seenAt),
        });
      },
    };
  }

  onDeadLetter(record: StepRecord): void {
    if (this.#stages.size === 0) return;
    const origin = originOf(record);
    const numbers = origin.part === "" ? [] : origin.part.split("/");
    for (let count = 0; count <= numbers.length; count++) {
      this.#dead.set(idOf({ ...origin, part: numbers.slice(0, count).join("/") }), origin);
    }
  }

  /** Writes the keys of finished records. `onDeadLetter` must have got all dead letters among those. */
  async save(isFinished: (origin: Origin) => boolean): Promise<void> {
    const finished = Array.from(this.#stages.values(), (stage) => {
      const groups = Map.groupBy(stage.pending, isFinished);
      stage.pending = groups.get(false) ?? [];
      const delivered = (groups.get(true) ?? [])
        .filter((it) => this.#dead.size === 0 || !this.#dead.has(idOf(it)));
      return { file: stage.file, entries: delivered.map(({ entry }) => entry) };
    });
    for (const [id, origin] of this.#dead) if (isFinished(origin)) this.#dead.delete(id);
    for (const { file, entries } of finished) {
      if (entries.length > 0) await file.append(entries).catch(cannotWrite(file.path));
    }
  }

  /** After the last `save`. */
  async close(): Promise<void> {
    for (const path of this.#markers) await Deno.remove(path).catch(cannotWrite(path));
  }

  async #mark(folder: string, pipelineId: string): Promise<void> {
    const path = join(folder, RUNNING);
    this.#markers.push(path);
    if (await Deno.stat(path).catch(() => undefined)) {
      const text =
        "the last run was killed, so dedupe can lack its last keys, and their duplicates can pass";
      return this.warn(createProblem("duplicates_pass", { pipelineId, text }));
    }
    await Deno.mkdir(folder, { recursive: true, mode: PRIVATE_FOLDER_MODE });
    await Deno.writeTextFile(path, "", { mode: PRIVATE_FILE_MODE });
    syncDirectory(folder);
  }

  async #open(folder: string, spec: PipelineSpec): Promise<void> {
    const { id: pipelineId } = spec;
    const scopes = listKeyScopes(spec);
    const unused = new Set(await listKeyFiles(folder));
    if (scopes.size > 0) await this.#mark(folder, pipelineId);
    for (const [id, scope] of scopes) {
      const name = digest(scope) + SUFFIX;
      unused.delete(name);
      this.#stages.set(`${pipelineId}/${id}`, {
        file: new KeyFile(join(folder, name)),
        pending: [],
      });
    }
    for (const name of unused) await Deno.remove(join(folder, name));
    if (unused.size === 0 || scopes.size === 0) return;
    const text = "a dedupe step has changed, so duplicates of earlier runs can pass";
    this.warn(createProblem("duplicates_pass", { pipelineId, text }));
  }
}

function folderOf(dataDir: string, pipelineId: string): string {
  return join(dataDir, "dedupe", digest(pipelineId));
}

function digest(text: string): string {
  return hash("sha256", text, "hex").slice(0, 32);
}

async function listKeyFiles(folder: string): Promise<string[]> {
  try {
    const entries = await Array.fromAsync(Deno.readDir(folder));
    return entries.map(({ name }) => name).filter((name) => name.endsWith(SUFFIX));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return [];
    throw error;
  }
}

function cannotWrite(path: string): (error: Error) => never {
  return ({ message }) => {
    throw new FatalError(`cannot keep the keys of dedupe in ${path}: ${message}`);
  };
}
