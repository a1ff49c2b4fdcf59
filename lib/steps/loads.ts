/** The entries in the list of loads, which says what the target of a job with a data directory has. */
import { hash } from "node:crypto";
import * as z from "zod";
import type { LoadChecks } from "./options/load_checks.ts";
import type { Range, Ranges } from "./ranges.ts";
import type { ResumePoint } from "./source_run.ts";

/** What the rest of its pipeline means for a source. */
export type LoadRules = {
  readonly checks: LoadChecks;
  /**
   * Whether the pipeline comes from `copy`, as its name or `loadChecks` shows. A copy reads its input again in place of storing waiting
   * records. Any other pipeline can also run on a node, so one table or query gives the same records as there.
   */
  readonly isCopy: boolean;
  /** Whether a step drops the records that earlier runs have had. */
  readonly dropsRepeats: boolean;
  /** The key by which all sinks update rows, if their options name one. */
  readonly key: readonly string[];
  /** Whether all sinks update rows, by `key` or by the key of the source's table. */
  readonly updates: boolean;
  /** Whether each table has targets of its own, which all sinks can replace. */
  readonly canReplace: boolean;
  /** Whether tables of one name in different schemas have different targets. */
  readonly namesSchemas: boolean;
  /** Whether an expression reads the name of a record's file, so that the rows of a copy can differ. */
  readonly readsFileNames: boolean;
  /** Whether the source has the option `sync`. */
  readonly syncs: boolean;
};

/** When the engine stores the records of a source: if they wait, before their delivery, or not at all. */
export type Storage = "late" | "first" | "never";

/** The records of one batch, and what they change in their entry. A part without records marks an end. */
export interface LoadPart<L extends Load = Load> {
  readonly id: string;
  readonly count: number;
  /** `indexes` counts the records of the part from 1. */
  onWritten?(load: L, indexes: Ranges): L;
  /** All earlier parts, and the first `count` records, are finished. */
  onSettled(load: L, count: number): L;
  /** Returns the metadata `load` of the dead letter of a record. */
  stampOf?(index: number, payload: Uint8Array): string;
}

/** The positions in a data directory that has no list of loads yet. */
export type EarlierProgress = {
  /** The paths of the source, as they were written then. */
  readonly paths: readonly string[];
  /** By partition. `written` is the highest number in the target, which differs after a kill or a restore. */
  readonly points: ReadonlyMap<number, ResumePoint & { readonly written?: bigint | undefined }>;
  /** Whether the target was restored, so that it has only the rows up to `written`. */
  readonly isRestored: boolean;
  /** The files and objects that copies of 0.6.0 without a key have begun to load. */
  readonly files: readonly { readonly name: string; readonly version?: number | undefined }[];
};

const MARK = z.object({
  offset: z.number(),
  checksum: z.number(),
  /** The length of a last record that has no line break. */
  openBytes: z.number(),
});

const COMMON = {
  id: z.string(),
  name: z.string(),
  /** The rows that all runs have written. */
  rows: z.number(),
  /** Rises with each replay of its dead letters. */
  replays: z.number().optional(),
};

/** Offsets count bytes of text, or rows of a block format. */
const FILE = z.object({
  ...COMMON,
  kind: z.literal("file"),
  /** A file that was read later has a higher number. */
  order: z.number(),
  /** While the listing shows this version, the file is not opened. */
  version: z.string().optional(),
  modifiedMs: z.number(),
  /** The SHA-256 of the decompressed content. A directory of 0.6.0 has none. */
  digest: z.string().optional(),
  /** The digests from before the file grew, and the ETag of an object. */
  otherDigests: z.array(z.string()).readonly(),
  /** The checksum of the first lines. */
  head: z.number().optional(),
  /** The name of the file that had this content first. */
  copyOf: z.string().optional(),
  /** The end of the last record that was loaded. A file that has grown still reaches it. */
  mark: MARK.optional(),
  /** See `RecordReader.detected`. */
  detected: z.string().optional(),
  /** The records that are in the target. */
  written: z.array(z.tuple([z.number(), z.number()]).readonly()).readonly(),
  /** Each record up to this offset is written or a dead letter. */
  settled: z.number(),
  isComplete: z.boolean(),
  /** The checksum of the options that have made dead letters. */
  failedOptions: z.number().optional(),
});

const TABLE = z.object({
  ...COMMON,
  kind: z.literal("table"),
  target: z.string().optional(),
  /** The targets of further sinks. Only a list in the data directory has them. */
  otherTargets: z.record(z.string(), z.string()).optional(),
  /** By sink: the targets that the last run has replaced with rows. */
  replaced: z.record(z.string(), z.array(z.string()).readonly()).optional(),
  /** Names and types. A directory of 0.6.0 has none. */
  columns: z.array(z.tuple([z.string(), z.string()]).readonly()).readonly().optional(),
  /** The columns that order the rows; none if the table is replaced. */
  cursor: z.array(z.string()).readonly(),
  /** Each row up to these values of the cursor is written or a dead letter. */
  position: z.array(z.string()).readonly().optional(),
  origin: z.object({
    name: z.string(),
    oid: z.string().nullable(),
    files: z.tuple([z.string().nullable(), z.string().nullable()]).readonly(),
    hasServerSettings: z.literal(true).optional(),
  }).optional(),
  /** The hashes of the rows around the position, if they are few. */
  recent: z.array(z.string()).readonly().optional(),
  /** Without `recent`: the number of rows up to a position that had its first value. */
  ties: z.object({ position: z.array(z.string()).readonly(), count: z.number() }).optional(),
});

const TARGET = z.object({
  ...COMMON,
  kind: z.literal("target"),
  /** Whether the table or file is known to have had rows. */
  isFilled: z.boolean(),
  /** The rows of a table, or the bytes of files, as last measured. */
  size: z.number().optional(),
  /** Set while the target can have rows that a list in the data directory lacks. */
  isRunning: z.literal(true).optional(),
  /** Set if only records have named the target. */
  isUnplanned: z.literal(true).optional(),
});

const TYPES = z.object({ ...COMMON, kind: z.literal("types"), text: z.string() });

/** `rows` counts the dead letters of all runs. */
const REJECTS = z.object({ ...COMMON, kind: z.literal("rejects") });

export const LOAD = z.discriminatedUnion("kind", [FILE, TABLE, TARGET, TYPES, REJECTS]);

export type LoadMark = Readonly<z.output<typeof MARK>>;
export type FileLoad = Readonly<z.output<typeof FILE>>;
export type TableLoad = Readonly<z.output<typeof TABLE>>;
export type TargetLoad = Readonly<z.output<typeof TARGET>>;
export type Load = Readonly<z.output<typeof LOAD>>;

/** Returns the id of the entry that `subject` names. */
export function loadIdOf(kind: Load["kind"] | "list", subject: string): string {
  return hash("sha256", `${kind} ${subject}`, "hex").slice(0, 32);
}

/** The metadata that links a dead letter to its load. */
export const STAMP_KEY = "load";

/** The place of a dead letter in a file. */
export type Stamp = { readonly id: string; readonly range: Range };

export function formatStamp({ id, range: [start, end] }: Stamp): string {
  return `${id} ${start}-${end}`;
}

export function parseStamp(text = ""): Stamp | undefined {
  const [, id, start, end] = /^(\w+) (\d+)-(\d+)$/.exec(text) ?? [];
  return id === undefined ? undefined : { id, range: [Number(start), Number(end)] };
}

export function newTarget(name: string, sink?: string): TargetLoad {
  const id = loadIdOf("target", sink === undefined ? name : `${sink}\0${name}`);
  return { id, name, rows: 0, kind: "target", isFilled: false };
}

export function typesLoadOf(text: string): Extract<Load, { kind: "types" }> {
  return { id: "types", name: "", rows: 0, kind: "types", text };
}
