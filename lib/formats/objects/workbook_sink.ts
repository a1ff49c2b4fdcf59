/** A sink that writes Excel workbooks at the end of a job, with a sheet per table. */
import { Semaphore } from "../../base/concurrency.ts";
import { InvalidJsonError, RecordError, type RecordList } from "../../model/record/mod.ts";
import { type Sheet, SheetLimitError } from "../xlsx/write/sheet.ts";
import { inSlices, type Work } from "../../steps/in_slices.ts";
import { targetsOfTables } from "../../steps/options/job_target.ts";
import { findTargets, parseTemplate, type Template } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import type { SinkRules } from "../../steps/plan/facts.ts";
import { shapeOfPlan } from "../../steps/plan/plan.ts";
import { planFiles } from "../../steps/plan/plan_files.ts";
import {
  type DeclaredTables,
  DONE,
  type InputTable,
  type JobOutput,
  type LoadPlan,
  PermanentError,
  rejected,
  type SinkMethods,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
  type TablePlan,
} from "../../steps/step.ts";
import { isTombstone, NO_ROW } from "../../steps/tombstone.ts";
import { WriteError } from "../../steps/write_records.ts";
import type { FileLayout, Placed } from "./file_layout.ts";
import { refuseLostSheets } from "./lost_sheets.ts";
import type { ObjectStore, Stage, Staged } from "./object_sink.ts";
import { DEFAULT_SHEET, OpenWorkbook } from "./open_workbook.ts";
import { Spool } from "./spool.ts";

export type WorkbookSinkOptions = {
  readonly layout: FileLayout;
  readonly sheet: Template | undefined;
  readonly dropSheets: boolean | undefined;
  readonly store: Pick<ObjectStore, "check" | "close" | "readFirst"> & { readonly stage: Stage };
  readonly rules: SinkRules;
};

type Place = { readonly target: string; readonly sheet: string };

/** The workbook makes a valid name of any value. */
const ANY_NAME: ValueRule = { refuse: () => undefined };

/** The sink outlives the instances of its step: `update` gives it the newest options. */
class WorkbookSink implements JobOutput {
  readonly #turn = new Semaphore(1);
  readonly #spool: Spool<Sheet>;
  readonly #sheet: Template;
  /** By target. */
  readonly #workbooks = new Map<string, OpenWorkbook>();
  readonly #staged = new Map<string, Staged>();
  readonly #committed = new Set<string>();
  /** By their names in the plan. */
  readonly #planned = new Map<string, Place>();
  /** The columns of the sheets that get no row. */
  readonly #declared = new Map<Sheet, readonly string[]>();
  /** After this error, a workbook lacks a row, and none may be written. */
  #refusal: PermanentError | undefined;

  constructor(private options: WorkbookSinkOptions, private readonly context: StepContext) {
    this.#spool = new Spool(context.spoolDir);
    this.#sheet = options.sheet ?? parseTemplate(DEFAULT_SHEET);
    if (context.ending) context.ending.output = this;
  }

  update(options: WorkbookSinkOptions): this {
    if (options !== this.options) this.options.store.close?.();
    this.options = options;
    return this;
  }

  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    return this.#turn.run(async () => {
      const { options: { layout, store }, context } = this;
      if (this.#refusal !== undefined) throw this.#refusal;
      if (records.length === 0) await store.check(layout.anyTarget, signal);
      // All that can fail and be retried comes before the first row is added.
      await this.#spool.spill().catch(({ message }: Error) => {
        throw new StepUnavailableError(message);
      });
      const placed = await inSlices(context, layout.place(records, context));
      await this.#openTargets(placed, signal);
      await inSlices(context, this.#addRows(placed)).catch((error) => this.#refuse(error));
      return placed.results as StepResult[];
    });
  }

  async plan(input: DeclaredTables, signal: AbortSignal): Promise<LoadPlan> {
    const { layout, store, rules } = this.options;
    const tables = new Map<string, InputTable | undefined>();
    for (const [target, own] of layout.targetsOf(input.tables)) {
      const all = own === undefined || layout.fixed !== undefined ? input.tables : [own];
      for (const [sheet, table] of targetsOfTables(this.#sheet, all, ANY_NAME)) {
        const name = `${target}, sheet ${sheet}`;
        tables.set(name, table);
        this.#planned.set(name, { target, sheet });
      }
    }
    const checked = new Set<string>();
    const plan = await planFiles(input, tables, rules, (name) => {
      const { target } = this.#planned.get(name) as Place;
      return checked.size < checked.add(target).size ? store.check(target, signal) : undefined;
    });
    for (const [target, places] of Map.groupBy(this.#planned.values(), (it) => it.target)) {
      await this.#checkSheets(target, places.map((it) => it.sheet), signal);
    }
    const sheets = plan.tables.map((it) => ({ ...it, sheetOf: this.#planned.get(it.name) }));
    return { ...plan, tables: sheets };
  }

  /** The sheets get the order of the tables, whichever has the first row. */
  expect(tables: readonly TablePlan[]): Promise<void> {
    return Promise.try(() => {
      for (const table of tables) {
        const place = this.#planned.get(table.name);
        const workbook = this.#workbookOf(place?.target ?? table.name);
        if (place === undefined) continue;
        const names = shapeOfPlan(table)?.fields.map(({ name }) => name) ?? [];
        this.#declared.set(workbook.sheet(place.sheet), names);
      }
    }).catch((error) => this.#refuse(error));
  }

  async prepare(): Promise<void> {
    const { layout: { fixed }, store } = this.options;
    if (this.#refusal !== undefined) throw this.#refusal;
    if (fixed !== undefined) this.#workbookOf(fixed);
    for (const [sheet, names] of this.#declared) if (!sheet.hasColumns) sheet.addColumns(names);
    for (const [target, workbook] of this.#workbooks) {
      // Records can choose their sheet, and another program can have added one since the plan.
      await this.#checkSheets(target, workbook.sheetNames, new AbortController().signal);
      this.#staged.set(target, await store.stage(target, workbook.encode()));
    }
  }

  async commit(): Promise<void> {
    for (const [target, staged] of this.#staged) {
      await staged.commit();
      this.#committed.add(target);
    }
  }

  get filledTargets(): string[] {
    return [...this.#workbooks].flatMap(([target, it]) => it.hasRows ? target : []);
  }

  get unwrittenTargets(): string[] {
    return this.filledTargets.filter((it) => !this.#committed.has(it));
  }

  async close(): Promise<void> {
    for (const staged of this.#staged.values()) await staged.discard();
    await this.#spool.close();
    this.options.store.close?.();
  }

  /** Throws DecisionError. */
  async #checkSheets(
    target: string,
    sheets: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { store, dropSheets } = this.options;
    if (!dropSheets) await refuseLostSheets(store, target, sheets, signal);
  }

  /** Gives a result to the records whose target cannot be used. */
  async #openTargets({ targetAt, results }: Placed, signal: AbortSignal): Promise<void> {
    const refused = new Map<string, StepResult>();
    for (const i of results.keys()) {
      const target = targetAt(i);
      if (results[i] !== undefined || this.#workbooks.has(target)) continue;
      try {
        if (!refused.has(target)) await this.options.store.check(target, signal);
      } catch (error) {
        if (!(error instanceof WriteError)) throw error;
        refused.set(target, rejected(error.message));
      }
      results[i] = refused.get(target);
      if (results[i] === undefined) this.#workbookOf(target);
    }
  }

  *#addRows({ records, targetAt, results }: Placed): Work<void> {
    const sheets = yield* findTargets(records, this.#sheet, ANY_NAME, this.context);
    const added = new Map<Sheet, { readonly workbook: OpenWorkbook; xml: string }>();
    for (let i = 0; i < records.length; i++) {
      yield;
      if ((results[i] ??= sheets.results[i]) !== undefined) continue;
      const record = records.at(i);
      const workbook = this.#workbookOf(targetAt(i));
      const sheet = workbook.sheet(sheets.targetAt(i));
      const rows = added.get(sheet) ?? { workbook, xml: "" };
      try {
        rows.xml += sheet.toRow(record);
        added.set(sheet, rows);
        results[i] = DONE;
      } catch (error) {
        if (!(error instanceof RecordError || error instanceof InvalidJsonError)) throw error;
        results[i] = rejected(isTombstone(record) ? NO_ROW : error.message);
      }
    }
    for (const [sheet, { workbook, xml }] of added) workbook.addRows(sheet, xml);
  }

  /** A retry would number its rows after those that were lost, so every error here is final. */
  #refuse(error: unknown): never {
    const message = error instanceof SheetLimitError ? error.data : String(error);
    throw this.#refusal = new PermanentError(message);
  }

  #workbookOf(target: string): OpenWorkbook {
    const workbook = this.#workbooks.get(target) ??
      new OpenWorkbook(this.#spool, this.context.status);
    this.#workbooks.set(target, workbook);
    return workbook;
  }
}

export function workbookStep(
  options: WorkbookSinkOptions,
  context: StepContext,
): Step & SinkMethods<"target"> {
  const sink = context.keep("workbooks", () => new WorkbookSink(options, context)).update(options);
  return {
    call: (records, signal) => sink.call(records, signal),
    plan: (input, signal) => sink.plan(input, signal),
    expect: (tables) => sink.expect(tables),
  };
}
