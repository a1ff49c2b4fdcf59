/** The tables in the files of a source: finds their types in a first pass, and announces them. */
import { Semaphore } from "../../../base/concurrency.ts";
import { endsWithInput, PermanentError, type StepContext } from "../../step.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";
import { openReader, type ReadOptions } from "../record_reader.ts";
import { FileChangedError } from "../text_stream.ts";
import { tableNameOf } from "./names.ts";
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

type Table = {
  readonly survey: TableSurvey;
  /** The first file or sheet, for messages. */
  readonly origin: string;
  /** The file, if the table is a sheet and the only one that is read of it. */
  readonly soleOf: string | undefined;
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
  #refusal: { readonly listing: string; readonly error: PermanentError } | undefined;
  #isDeclared = false;
  readonly #lock = new Semaphore(1);

  constructor(
    private readonly options: Omit<ReadOptions, "name">,
    private readonly context: StepContext,
  ) {}

  /**
   * Reads the files that are new or have changed. A job does so only once, since its sinks rely on the types.
   * Throws PermanentError.
   */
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
      }
      return Promise.resolve();
    });
  }

  /** For the second pass over a file. */
  typingOf(file: string): Typing {
    const tableOf = (header?: Header): TypedTable => {
      const key = this.#keyOf(file, header);
      return this.#tables.get(key)?.typed ??
        new TypedTable(key || undefined, undefined, this.options);
    };
    return {
      needsRows: true,
      rows: (header) => tableOf(header).rows(header),
      objects: (shape) => tableOf().objects(shape),
      note: () => {},
    };
  }

  async #surveyAll(files: readonly InputFile[], signal: AbortSignal | undefined): Promise<void> {
    if (this.options.follow || this.#isDeclared) return;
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
      this.#conclude();
    } catch (error) {
      // The next attempt must not know the columns of a file that is corrected by then.
      this.#tables.clear();
      for (const name of this.#files.keys()) this.#fresh.add(name);
      if (isFirst && error instanceof PermanentError) this.#refusal = { listing, error };
      throw error;
    }
    if (endsWithInput(this.context.mode)) await this.#declare();
    this.#fresh.clear();
    this.#refusal = undefined;
  }

  async #surveyFile(file: InputFile, signal: AbortSignal | undefined): Promise<void> {
    const { name } = file;
    const { detectTypes, types, snakeCase } = this.options;
    const needsRows = Boolean(detectTypes || types);
    let readsOn = needsRows;
    const typing: Typing = {
      needsRows,
      rows: (header) => this.#surveyOf(name, header).rows(header),
      objects: (shape) => {
        readsOn = shape === undefined && (needsRows || snakeCase === true);
        return this.#surveyOf(name, undefined).objects(shape);
      },
      note: (text) => this.#note(`${name}: ${text}`),
    };
    try {
      await file.use(async (content) => {
        const refusesDoubt = endsWithInput(this.context.mode);
        const options = { ...this.options, name, typing, signal, refusesDoubt };
        const reader = await openReader(content, options);
        if (reader.detected !== undefined && !readsOn) return;
        while ((await reader.read("final")).length > 0 && readsOn) signal?.throwIfAborted();
      });
    } catch (error) {
      // On a node, the reader of the file reports it, and the other files are read.
      if (error instanceof FileError && endsWithInput(this.context.mode)) {
        throw new PermanentError(error.about(name));
      }
      if (!(error instanceof FileError || error instanceof FileChangedError)) throw error;
    }
  }

  #surveyOf(file: string, header: Header | undefined): TableSurvey {
    const sheet = header?.sheet;
    const soleOf = sheet !== undefined && header?.isOnlySheet ? file : undefined;
    if (sheet !== undefined && soleOf !== undefined) this.#findSharedSheet(sheet, file);
    const key = this.#keyOf(file, header);
    const origin = sheet === undefined ? file : `sheet ${JSON.stringify(sheet)} of ${file}`;
    const table = this.#tables.get(key) ??
      { survey: new TableSurvey(this.options), origin, soleOf };
    if (key !== ALL && table.origin !== origin) {
      throw new PermanentError(
        `${table.origin} and ${origin} both become the table ${key}; rename one, or remove ` +
          "tables to read them as one table",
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

  #keyOf(file: string, header: Header | undefined): string {
    if (!this.options.tables) return ALL;
    const { sheet, otherTableName, isOnlySheet } = header ?? {};
    // Without a plan to find the earlier table, a node keeps the names that its pipelines have had.
    if (!endsWithInput(this.context.mode)) {
      return (isOnlySheet ? undefined : sheet ?? otherTableName) ?? tableNameOf(file);
    }
    const isShared = isOnlySheet && sheet !== undefined && this.#sharedSheets.has(sheet);
    return (isShared ? undefined : sheet) ?? tableNameOf(file);
  }

  #conclude(): void {
    const { options, context: { status } } = this;
    const typed = [...this.#tables].map(([key, { survey }]) =>
      new TypedTable(key || undefined, survey, options)
    );
    const names = typed.flatMap((it) => it.columnNames);
    try {
      if (names.length > 0) checkDeclared(options, [...new Set(names)]);
    } catch (error) {
      throw error instanceof FileError ? new PermanentError(error.data) : error;
    }
    for (const result of typed) {
      const table = this.#tables.get(result.name ?? ALL) as Table;
      const within = result.name === undefined ? "" : ` of ${result.name}`;
      table.typed = result;
      for (const column of result.columnNames) {
        const doubt = result.doubts.get(column);
        const text = doubt && `column ${column}${within} stays a string: ${doubt.text}`;
        status.report({ ...doubt, kind: "warning", key: `type of ${column}${within}`, text });
      }
      const described = result.describe();
      if (!options.detectTypes || described === "" || described === table.described) continue;
      table.described = described;
      this.#note(`columns${within}: ${described}`);
    }
  }

  async #declare(): Promise<void> {
    const { mode, pipelineId, stageId } = this.context;
    const tables = [...this.#tables.values()].flatMap(({ typed }) => {
      if (typed?.shape === undefined) return [];
      const metadata = new Map(typed.name === undefined ? [] : [["table", typed.name]]);
      return { metadata, shape: typed.shape, ambiguities: typed.ambiguities };
    });
    await mode.job?.declareTables?.(pipelineId, stageId, tables);
    this.#isDeclared = true;
  }

  #note(text: string): void {
    this.context.status.report({ kind: "note", text });
  }
}
