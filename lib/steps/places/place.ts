/** What a connector gives `copy`: the steps for a path or URL. */
import type { Reference } from "../options/reference.ts";

/** One side of a copy. */
export type Location = {
  /** A path or URL. It can have a password, so no message may show it. */
  readonly text: string;
  /** What a manifest has for a URL. */
  readonly written: string | Reference;
  readonly env: Readonly<Record<string, string>>;
  /** The pattern by which an earlier run has read this folder. It applies whatever files the folder has now. */
  readonly earlierPattern?: string | undefined;
};

/** A built-in step as a manifest has it. Options that are undefined are left out. */
export type WrittenStep = {
  readonly name: string;
  readonly options: Readonly<Record<string, unknown>>;
};

/** What happens to the data that a target has. */
export type Existing =
  | { readonly kind: "refuse" | "append" | "replace" }
  /** A copy with a data directory adds its new records. A database gets none of them twice. */
  | { readonly kind: "continue" }
  | { readonly kind: "update"; readonly key: readonly string[] };

export type Origin =
  | {
    readonly kind: "database";
    /** The same for all spellings that are known to mean one database. */
    readonly id: string;
    /** Takes `table`, `tables`, `exclude` and `query`. */
    readonly step: WrittenStep;
  }
  | {
    readonly kind: "files";
    /** Of the one file; undefined for a pattern or a folder. */
    readonly id: string | undefined;
    /** The file's name or a pattern, without folders; "" if it has none. */
    readonly name: string;
    /** Names the files of a folder that are not read. */
    readonly warning?: string | undefined;
    /** Set if the source keeps no position in its input: a noun such as `an archive`, for messages. */
    readonly readWholeAs?: string | undefined;
    /** Takes the options of formats. */
    readonly step: WrittenStep;
  };

export type Target = {
  /** A `database` and a `folder` can take several tables. */
  readonly kind: "database" | "folder" | "file";
  readonly id: string | undefined;
  /** Whether a `file` has a sheet for each table, with the options that the user has set. */
  isWorkbook?(given: WrittenStep["options"]): boolean;
  /** `table`: a template. `given`: the options that the user has set. Throws PlaceError. */
  stepFor(table: string, existing: Existing, given: WrittenStep["options"]): WrittenStep;
};

/** Each returns undefined for the locations of other connectors. Throws PlaceError. */
export type Places = {
  origin(location: Location): Promise<Origin | undefined>;
  target(location: Location): Promise<Target | undefined>;
};

/** A location cannot be used as it is given. */
export class PlaceError extends Error {
  override readonly name = "PlaceError";
}

/** `text` as a template without expressions. */
export function asLiteral(text: string): string {
  return text.replaceAll("${", '${"$$"}{');
}

/** The options of `job_target.ts`. */
export function wholeOptionsFor({ kind }: Existing): WrittenStep["options"] {
  return {
    requireEmpty: kind === "refuse" || undefined,
    replace: kind === "replace" || undefined,
  };
}
