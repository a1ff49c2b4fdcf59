/** The tables in the files of a source: finds their types in a first pass, and announces them. */
import { Semaphore } from "../../base/concurrency.ts";
import {
  type DeclaredTables,
  endsWithInput,
  type InputTable,
  PermanentError,
  type SourceContext,
  type TablePlan,
} from "../../steps/step.ts";
import { FileError, isListFormat } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";
import { openReader, type ReadOptions } from "../record_reader.ts";
import { FileChangedError } from "../text_stream.ts";
import { CommonColumns } from "./common_columns.ts";
import { addFileColumn } from "./file_column.ts";
import { FlatColumns } from "./flat_columns.ts";
import {
  decodeKeptTypes,
  describeTypeChange,
  encodeKeptTypes,
  type KeptTypes,
  updateTable,
} from "./kept_types.ts";
import { tableNameOf } from "./names.ts";
import { type Pass, reshapeObjects } from "./reshaped_objects.ts";
import { TableSurvey } from "./table_survey.ts";
import { checkDeclared, TypedTable } from "./typed_table.ts";
import type { Header, Typing } from "./typing.ts";

export type InputFile = {
  /** Its path, or the URL of an object. */
  readonly name: string;
  /** Changes with its content. */
  readonly version: string;
  /** Does not call `read` if the file is gone. */
  use(read: (file: ReadableFile) => Promise<void>): Promise<void>;
};

/** What a job knows beyond its files. */
export type JobTyping = {
  /** The result of `encodeKept` in an earlier run. */
  readonly keptTypes?: string | undefined;
  /** Whether a sink updates rows by a key. */
  readonly hasKey?: boolean;
};

type Table = {
  readonly survey: TableSurvey;
  /** The first file or sheet, for messages. */
  readonly origin: string;
  /** The file, if the table is a sheet and the only one that is read of it. */
  readonly soleOf: string | undefined;
  readonly otherName: InputTable["otherName"];
  /** By the JSON of their names. */
  readonly headers: Map<string, readonly [file: string, names: readonly string[]]>;
  typed?: TypedTable | undefined;
  /** What was last said about it. */
  described?: string;
};

/** The key of the only table, without the option `tables`. */
const ALL = "";

export class InputTables {
  readonly #tables = new Map<string, Table>();
  /** By name: all that were listed, and those of them that `#tables` does not know yet. */
  readonly #files = new Map<string, InputFile>();
  readonly #fresh = new Set<string>();
  readonly #sharedSheets = new Set<string>();
  readonly #givenNotes = new Set<string>();
  /** By the key of their table. */
  readonly #flatColumns = new Map<string, FlatColumns>();
  readonly #emptyFiles = new Set<string>();
  /** By the name of their file. */
  readonly #blankSheets = new Map<string, Set<string>>();
  #refusal: { readonly listing: string; readonly error: PermanentError } | undefined;
  /** The notes of the first pass, until `report`. */
  readonly #notes: string[] = [];
  readonly #declared = new Map<InputTable | undefined, Table>();
  readonly #lock = new Semaphore(1);
  /** What earlier runs of the job have found. */
  readonly #kept: KeptTypes | undefined;
  /** By the key of their table. */
  readonly #commonColumns = new Map<string, CommonColumns>();

  constructor(
    private readonly options: Omit<ReadOptions, "name"> & { readonly arePages?: boolean },
    private readonly context: SourceContext,
    private readonly job: JobTyping = {},
  ) {
    const text = options.detectTypes ? job.keptTypes : undefined;
    this.#kept = text === undefined ? undefined : decodeKeptTypes(text);
    for (const sheet of this.#kept?.sharedSheets ?? []) this.#sharedSheets.add(sheet);
  }

  /** For a source that lists its files again and again. It reads those that are new or have changed. Throws PermanentError. */
  survey(files: readonly InputFile[], signal?: AbortSignal): Promise<void> {
    return this.#lock.run(() => this.#surveyAll(files, signal));
  }

  /** Forgets all other files. Their tables keep their types. */
  retain(names: readonly string[]): Promise<void> {
    const listed = new Set(names);
    return this.#lock.run(() => {
      for (const name of this.#files.keys().filter((name) => !listed.has(name))) {
        this.#files.delete(name);
        this.#fresh.delete(name);
        this.#emptyFiles.delete(name);
        this.#blankSheets.delete(name);
        for (const { survey } of this.#tables.values()) survey.forget(name);
      }
      return Promise.resolve();
    });
  }

  /** Whether `add` has found neither a header nor a record in the file. */
  isEmpty(name: string): boolean {
    return this.#emptyFiles.has(name);
  }

  /** Whether the files of a table share only one column. */
  get hasOneColumn(): boolean {
    return this.#commonColumns.values().some(({ names }) => names?.length === 1);
  }

  /** For the second pass over a file. */
  typingOf(file: string): Typing {
    const tableOf = (header?: Header): TypedTable => {
      const key = this.#keyOf(file, header);
      return this.#tables.get(key)?.typed ??
        new TypedTable(key || undefined, undefined, this.options);
    };
    const typing: Typing = {
      rows: (header) => tableOf(header).rows(header, file),
      objects: (shape) => tableOf().objects(shape),
      note: () => {},
    };
    return this.#reshape(typing, file, "second");
  }

  /** Applies `flatten`, and then `fileColumn`. */
  #reshape(typing: Typing, file: string, pass: Pass): Typing {
    const { flatten, fileColumn } = this.options;
    const extended = fileColumn ? addFileColumn(typing, fileColumn, file, pass) : typing;
    if (!flatten) return extended;
    const key = this.#keyOf(file, undefined);
    const columns = this.#flatColumns.get(key) ?? new FlatColumns(flatten, {
      earlier: this.#kept?.tables.get(key)?.paths ?? [],
      addsNulls: this.job.hasKey === true,
    });
    this.#flatColumns.set(key, columns);
    return reshapeObjects(extended, columns.reshape, pass);
  }

  async #surveyAll(files: readonly InputFile[], signal: AbortSignal | undefined): Promise<void> {
    if (this.options.follow) return;
    const listing = files.map(({ name, version }) => `${name} ${version}`).join("\n");
    if (this.#refusal?.listing === listing) throw this.#refusal.error;
    for (const file of files) {
      if (this.#files.get(file.name)?.version !== file.version) this.#fresh.add(file.name);
      this.#files.set(file.name, file);
    }
    if (this.#fresh.size === 0) return;
    const isFirst = this.#tables.size === 0;
    try {
      for (const name of this.#fresh) {
        await this.#surveyFile(this.#files.get(name) as InputFile, signal);
      }
      this.findTypes();
    } catch (error) {
      // The next attempt must not know the columns of a file that is corrected by then.
      this.#tables.clear();
      this.#flatColumns.clear();
      this.#commonColumns.clear();
      for (const name of this.#files.keys()) this.#fresh.add(name);
      if (isFirst && error instanceof PermanentError) this.#refusal = { listing, error };
      throw error;
    } finally {
      this.report();
    }
    this.#fresh.clear();
    this.#refusal = undefined;
  }

  /** Returns the types for the next run, and warns of those that have changed. Undefined if there are none. */
  encodeKept(): string | undefined {
    if (!this.options.detectTypes || this.#tables.size === 0) return undefined;
    const tables = new Map(this.#kept?.tables);
    for (const [name, { survey, typed }] of this.#tables) {
      const found = (typed?.columnNames ?? []).map((column) => {
        return { name: column, type: typed?.typeOf(column), notation: survey.notationOf(column) };
      });
      const earlier = new Map(tables.get(name)?.columns.map((it) => [it.name, it]));
      for (
        const text of found.flatMap((it) => describeTypeChange(earlier.get(it.name), it) ?? [])
      ) {
        this.context.status.report({
          kind: "warning",
          code: "type_doubtful",
          key: `${name} ${text}`,
          text,
        });
      }
      const hasDialects = survey.hasDialects || undefined;
      const table = {
        name,
        dialect: survey.dialect,
        hasDialects,
        paths: this.#flatColumns.get(name)?.paths,
      };
      const common = this.#commonColumns.get(name)?.names ?? tables.get(name)?.common;
      tables.set(name, updateTable(tables.get(name), { ...table, common }, found));
    }
    return encodeKeptTypes({ tables, sharedSheets: this.#sharedSheets });
  }

  async #surveyFile({ name, use }: InputFile, signal: AbortSignal | undefined): Promise<void> {
    try {
      await use(async (content) => void await this.add(name, content, { signal }));
    } catch (error) {
      // On a node, the reader of the file reports it, and the other files are read.
      if (error instanceof FileError && endsWithInput(this.context.mode)) {
        throw new PermanentError(error.about(name));
      }
      if (!(error instanceof FileError || error instanceof FileChangedError)) throw error;
    }
  }

  /** Reads as much of a file as its types need, and returns whether that was all. Throws FileError. */
  async add(
    name: string,
    content: ReadableFile,
    pass: Pick<ReadOptions, "signal" | "refusesOpenEnd">,
  ): Promise<boolean> {
    const { detectTypes, types, snakeCase, flatten, fileColumn } = this.options;
    const needsRows = Boolean(detectTypes || types);
    let readsOn = needsRows;
    let isEmpty = needsRows;
    const typing: Typing = {
      rows: (header) => {
        isEmpty = false;
        const survey = this.#surveyOf(name, header);
        this.#checkColumns(name, header, header.names.slice(0, header.namedCount));
        return survey.rows(header, name);
      },
      objects: (shape) => {
        isEmpty &&= shape === undefined;
        readsOn = shape === undefined && Boolean(needsRows || snakeCase || flatten || fileColumn);
        if (shape) this.#checkColumns(name, undefined, shape.fields.map((it) => it.name));
        const objects = this.#surveyOf(name, undefined).objects(shape);
        const convert = objects.convert && ((json: string) => {
          isEmpty = false;
          return objects.convert?.(json);
        });
        return { ...objects, convert };
      },
      note: (text) => this.#notes.push(`${name}: ${text}`),
      noteOnce: (text) => {
        if (!this.#givenNotes.has(text)) typing.note(text);
        this.#givenNotes.add(text);
      },
      onBlankSheet: (sheet) => this.#blankSheets.getOrInsert(name, new Set()).add(sheet),
    };
    const reader = await openReader(content, {
      ...this.options,
      ...pass,
      name,
      typing: this.#reshape(typing, name, "first"),
      hidesRows: this.context.feedsMask?.(),
      isFirstPass: endsWithInput(this.context.mode),
      offersItems: true,
    });
    if (reader.detected !== undefined && !readsOn) return false;
    while ((await reader.read("final")).length > 0) {
      if (!readsOn) return false;
      isEmpty = false;
      pass.signal?.throwIfAborted();
    }
    // `[]` says that there are no records.
    if (isEmpty && !isListFormat(reader.detected)) this.#emptyFiles.add(name);
    return true;
  }

  /** On a node, the reader of each file compares its columns. Throws FileError. */
  #checkColumns(file: string, header: Header | undefined, names: readonly string[]): void {
    if (!endsWithInput(this.context.mode)) return;
    const key = this.#keyOf(file, header);
    const columns = this.#commonColumns.get(key) ??
      new CommonColumns(this.options, this.#kept?.tables.get(key)?.common);
    this.#commonColumns.set(key, columns);
    columns.check(names, false);
  }

  #surveyOf(file: string, header: Header | undefined): TableSurvey {
    const sheet = header?.sheet;
    const soleOf = sheet !== undefined && header?.isOnlySheet ? file : undefined;
    const isKept = this.#findKeptTable(header) !== undefined;
    if (sheet !== undefined && soleOf !== undefined && !isKept) this.#findSharedSheet(sheet, file);
    const key = this.#keyOf(file, header);
    const origin = sheet === undefined ? file : `sheet ${JSON.stringify(sheet)} of ${file}`;
    const table = this.#tables.get(key) ??
      {
        survey: new TableSurvey(this.options),
        origin,
        soleOf,
        otherName: otherNameOf(header),
        headers: new Map(),
      };
    const names = JSON.stringify(header?.names);
    if (header && !table.headers.has(names)) table.headers.set(names, [origin, header.names]);
    if (key !== ALL && table.origin !== origin && !isKept && !this.options.arePages) {
      throw new PermanentError(
        `${table.origin} and ${origin} both become the table ${key}; rename one, or load them ` +
          "into one table",
      );
    }
    this.#tables.set(key, table);
    return table.survey;
  }

  /** Workbooks that each have one sheet with the same name are tables with the names of their files. */
  #findSharedSheet(sheet: string, file: string): void {
    const table = this.#tables.get(sheet);
    if (table?.soleOf === undefined || table.soleOf === file) return;
    const key = tableNameOf(table.soleOf);
    if (key !== sheet && this.#tables.has(key)) return;
    this.#sharedSheets.add(sheet);
    this.#tables.delete(sheet);
    this.#tables.set(key, table);
  }

  /** A sheet keeps the table that an earlier run has named after it, whatever other sheets and workbooks there are. */
  #findKeptTable(header: Header | undefined): string | undefined {
    const sheet = header?.sheet ?? header?.otherTableName ?? header?.loneSheetName;
    if (sheet === undefined || this.#kept === undefined) return undefined;
    const names = [...this.#kept.tables.keys()];
    return names.find((it) => it === sheet) ??
      names.find((it) => it.toLowerCase() === sheet.toLowerCase());
  }

  #keyOf(file: string, header: Header | undefined): string {
    if (!this.options.tables) return ALL;
    const kept = this.#findKeptTable(header);
    if (kept !== undefined) return kept;
    const { sheet, otherTableName, isOnlySheet } = header ?? {};
    // Without a plan to find the earlier table, a node keeps the names that its pipelines have had.
    if (!endsWithInput(this.context.mode)) {
      return (isOnlySheet ? undefined : sheet ?? otherTableName) ?? tableNameOf(file);
    }
    const isShared = isOnlySheet && sheet !== undefined && this.#sharedSheets.has(sheet);
    return (isShared ? undefined : sheet) ?? tableNameOf(file);
  }

  /** Call it after the last `add`. Throws PermanentError. */
  findTypes(): void {
    for (const [key, table] of this.#tables) {
      const kept = this.#kept?.tables.get(key);
      if (kept !== undefined) table.survey.follow(kept);
      table.typed = new TypedTable(key || undefined, table.survey, this.options);
    }
    const names = new Set(this.#tables.values().flatMap(({ typed }) => typed?.columnNames ?? []));
    const keptNames = [...this.#kept?.tables.values() ?? []]
      .flatMap(({ columns }) => columns.map(({ name }) => name));
    try {
      if (names.size > 0) checkDeclared(this.options, [...names, ...keptNames]);
    } catch (error) {
      throw error instanceof FileError ? new PermanentError(error.data) : error;
    }
  }

  /** Tells the user what the first pass has found. */
  report(): void {
    for (const text of this.#notes.splice(0)) this.#note(text);
    for (const table of this.#tables.values()) this.#report(table);
  }

  #report(table: Table): void {
    const { typed } = table;
    if (typed === undefined) return;
    const within = typed.name === undefined ? "" : ` of ${typed.name}`;
    for (const column of typed.columnNames) {
      const doubt = typed.doubts.get(column);
      const state = typed.isParsed(column) ? "has other values too" : "stays a string";
      const text = doubt && `column ${column}${within} ${state}: ${doubt.text}`;
      const key = `type of ${column}${within}`;
      this.context.status.report({ ...doubt, kind: "warning", code: "type_doubtful", key, text });
    }
    const described = typed.describe();
    // The plan of a dry run has the columns.
    if (!this.options.detectTypes || this.context.mode.job?.isDryRun) return;
    if (described === "" || described === table.described) return;
    table.described = described;
    this.#note(`columns${within}: ${described}`);
  }

  /** Returns what the sinks of a job are to plan. */
  declare(): DeclaredTables {
    const { options } = this;
    for (const table of this.#tables.values()) {
      const { name, shape, findings } = table.typed as TypedTable;
      if (shape === undefined) continue;
      const metadata = new Map(name === undefined ? [] : [["table", name]]);
      const surveys = options.detectTypes ? findings : undefined;
      const otherName = table.otherName?.name === name ? undefined : table.otherName;
      const headers = new Map(table.headers.values());
      this.#declared.set({ metadata, shape, surveys, otherName, headers }, table);
    }
    return {
      tables: [...this.#declared.keys()] as InputTable[],
      emptyFiles: [...this.#emptyFiles],
      blankSheets: this.#blankSheets,
    };
  }

  /** The plan of a sink can give columns other names and conversions. */
  adopt(plans: readonly TablePlan[]): void {
    for (const { input, columns } of this.options.detectTypes ? plans : []) {
      const table = this.#declared.get(input);
      if (table === undefined) continue;
      table.typed = new TypedTable(table.typed?.name, table.survey, this.options, columns);
    }
  }

  #note(text: string): void {
    this.context.status.report({ kind: "note", text });
  }
}

function otherNameOf(header: Header | undefined): InputTable["otherName"] {
  const name = header?.otherTableName ?? header?.loneSheetName;
  return name === undefined ? undefined : { name, isLikely: header?.otherTableName !== undefined };
}
