/** Which file or object a record goes to, and which of its fields are written there. */
import {
  type JsonObject,
  RecordError,
  RecordList,
  type StepRecord,
} from "../../model/record/mod.ts";
import type { OutputOptions } from "../output.ts";
import type { Work } from "../../steps/in_slices.ts";
import type { ListedTarget } from "../../steps/step.ts";
import { matchTargets, targetsOfTables } from "../../steps/options/job_target.ts";
import type { LayoutOptions } from "../../steps/options/layout_options.ts";
import {
  FILE_NAME,
  findTargets,
  type Targeted,
  type Template,
} from "../../steps/options/template.ts";
import { type InputTable, rejected, type StepContext } from "../../steps/step.ts";
import { isTombstone, NO_ROW } from "../../steps/tombstone.ts";
import { CHANGE_TYPES, ChangeLog, refuseUnchanged } from "./change_log.ts";
import { withFailure } from "./failure_line.ts";
import { PartitionFolders } from "./partition_folders.ts";
import { StalePartitions } from "./stale_partitions.ts";

export type FileLayoutOptions = LayoutOptions & Pick<OutputOptions, "types"> & {
  readonly target: Template;
  /** Whether a target ends with the name of its file. */
  readonly kind: "path" | "prefix";
  /** In its format, an absent field looks like null. */
  readonly hasColumns: boolean;
  /** The records are dead letters, and are written with the reason. */
  readonly reasons?: boolean | undefined;
  /** For a file system that drops a dot at the end of a folder's name. */
  readonly escapesLastDot?: boolean;
};

export type Placed = Targeted & {
  /** As they are written. */
  readonly records: RecordList;
  /** The types of the columns in the target, as JSON; "" if it has none. */
  readonly pathTypesAt: (position: number) => string;
};

export class FileLayout {
  readonly #folders: PartitionFolders | undefined;
  readonly #log: ChangeLog | undefined;

  constructor(private readonly options: FileLayoutOptions) {
    const { partitionBy, types, changes, escapesLastDot } = options;
    this.#folders = partitionBy && new PartitionFolders(partitionBy, types, escapesLastDot);
    this.#log = changes ? new ChangeLog() : undefined;
  }

  /** The target, if it is the same for all records. */
  get fixed(): string | undefined {
    return this.#folders === undefined ? this.options.target.fixed : undefined;
  }

  sample(value: string): string {
    const { target, kind, partitionBy } = this.options;
    return sampleTarget(target, kind, partitionBy, value);
  }

  /** A target to check without a record. No value differs from its own only in letter case. */
  get anyTarget(): string {
    return this.sample("0");
  }

  /** See `targetsOfTables`. Partitions have no file without a record. */
  targetsOf(tables: readonly InputTable[]): ReadonlyMap<string, InputTable | undefined> {
    const targets = targetsOfTables(this.options.target, tables, FILE_NAME);
    return this.#folders === undefined ? targets : new Map();
  }

  /** Returns what `replace` can remove; undefined if the sink has no partitions, or keeps them. */
  findStale(tables: readonly InputTable[]): StalePartitions | undefined {
    const { target, partitionBy, keepPartitions } = this.options;
    if (partitionBy === undefined || keepPartitions) return undefined;
    const names = [...targetsOfTables(target, tables, FILE_NAME).keys()];
    return new StalePartitions(partitionBy, names, keepPartitions === false);
  }

  /** See `TargetMethods.listTargets`, and `ObjectStore.list`. */
  async listTargets(
    list: (folder: string, depth: number) => Promise<readonly string[]>,
  ): Promise<ListedTarget[]> {
    if (this.fixed !== undefined) return [];
    const template = this.#folders === undefined
      ? this.options.target
      : { texts: this.sample("\0").split("\0"), expressions: [] };
    const folder = (template.texts[0] ?? "").replace(/[^/]*$/, "");
    const depth = template.texts.join("").slice(folder.length).split("/").length - 1;
    return matchTargets(template, await list(folder, depth), "/");
  }

  *place(given: RecordList, { clock, status }: StepContext): Work<Placed> {
    const { target, kind, changes, hasColumns, reasons } = this.options;
    const { targetAt, results } = yield* findTargets(given, target, FILE_NAME, { clock, status });
    if (changes === undefined && hasColumns) refuseUnchanged(given);
    if (this.#folders === undefined && this.#log === undefined && !reasons) {
      return { records: given, targetAt, results, pathTypesAt: () => "" };
    }
    const records = Array.from(given);
    const targets = new Array<string>(records.length).fill("");
    const pathTypes = new Array<string>(records.length).fill("");
    for (const [i, original] of records.entries()) {
      yield;
      if (results[i] !== undefined) continue;
      try {
        const record = reasons ? withFailure(original) : original;
        const { object } = record;
        const partition = this.#folders?.takeFrom(object, record);
        this.#log?.addTo(object, record, this.options.partitionBy);
        this.#log?.checkTable(targetAt(i), record, status);
        records[i] = this.#rewrite(record, object);
        targets[i] = withFolders(targetAt(i), kind, partition?.folders ?? "");
        pathTypes[i] = partition?.types ?? "";
      } catch (error) {
        if (!(error instanceof RecordError)) throw error;
        results[i] = rejected(isTombstone(original) ? NO_ROW : error.message);
      }
    }
    this.#folders?.missing.report(status);
    return {
      records: RecordList.of(records),
      results,
      targetAt: (position) => targets[position] as string,
      pathTypesAt: (position) => pathTypes[position] as string,
    };
  }

  #rewrite(record: StepRecord, object: JsonObject): StepRecord {
    const { shape } = record;
    const written = record.withPayload(object);
    written.adoptShape(shape && (this.#folders?.shapeInFile(shape) ?? shape));
    return written;
  }
}

/** The options for the columns that are in the files. */
export function optionsOfFiles<Options extends LayoutOptions & OutputOptions>(
  options: Options,
): Options {
  const { partitionBy = [], changes, types = [], columns } = options;
  if (partitionBy.length === 0 && !changes) return options;
  const added = changes ? CHANGE_TYPES : new Map();
  const isInFile = (name: string): boolean => !partitionBy.includes(name);
  return {
    ...options,
    types: new Map([...types, ...added].filter(([name]) => isInFile(name))),
    columns: columns && [...new Set([...columns, ...added.keys()])].filter(isInFile),
  };
}

/** A target with `value` for every expression and partition. */
export function sampleTarget(
  target: Template,
  kind: FileLayoutOptions["kind"],
  partitionBy: readonly string[] | undefined,
  value: string,
): string {
  const folders = partitionBy?.map((name) => `${name}=${value}/`).join("") ?? "";
  return withFolders(target.sample(value), kind, folders);
}

function withFolders(target: string, kind: FileLayoutOptions["kind"], folders: string): string {
  if (folders === "") return target;
  const nameAt = target.lastIndexOf("/") + 1;
  if (kind === "prefix" && nameAt < target.length) return `${target}/${folders}`;
  return target.slice(0, nameAt) + folders + target.slice(nameAt);
}
