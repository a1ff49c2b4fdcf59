/** What the loop of a load works on. Files and tables each divide their input into groups of units. */
import type { Warning } from "../base/mod.ts";
import type { SourceRecords } from "../model/record/mod.ts";
import type { DeclaredTables, LoadPart, Offer, TablePlan } from "../steps/mod.ts";
import type { LentKeys } from "./sinks/sink_options.ts";
import type { Commit, SinkPlan } from "./sinks/sinks.ts";

export interface Input {
  /** Finds what is left to load. After an outage of the source, it is called again with a new offer. */
  survey(offer: Offer): AsyncIterable<Group>;
  /** Returns an error of the source as the job shows it. */
  toError(error: unknown): unknown;
  /** Is called after the list of loads is saved. */
  end(isFinished: boolean): Promise<void>;
}

/** Units that share a plan and a commit. */
export interface Group {
  /**
   * With `with_job`, the sinks keep their options, a refusal fails the job, and the job commits at its end. Any other
   * group has its own commit. `replace` and `sync` commit all rows or none.
   */
  readonly writes: "with_job" | "add" | "replace" | "sync";
  readonly units: readonly Unit[];
  readonly lent?: LentKeys;
  /** Returns what the sinks are to plan for these units; undefined if they need no plan. */
  declare(units: readonly Unit[]): DeclaredTables | undefined;
  /** Whether a target of a plan is about to get its first rows from this source. */
  isNew?(plan: TablePlan): boolean;
  /** Decides what the units read, and returns the targets to prepare; undefined if nothing is to be written. */
  adopt(plans: readonly SinkPlan[]): Promise<readonly Targets[] | undefined>;
  /** Gives each unit its result, or has `survey` try it again. */
  end?(ending: Ending): Promise<void>;
}

export type Targets = Pick<SinkPlan, "stageId" | "tables">;

/** `cutShort` is set if the source has failed, or the job has stopped. */
export type Ending = Commit & {
  readonly isRefused: boolean;
  readonly cutShort: "outage" | "stop" | undefined;
};

/** A table, or all files. The counts are those of its records as the source has read them. */
export abstract class Unit {
  /** A unit with an error is not read further. */
  readonly errors: Warning[] = [];
  rows = 0;
  dead = 0;
  /** The reason of the first dead letter. */
  refusal: string | undefined;

  /** Throws only if the whole source has failed. */
  abstract read(): AsyncIterable<Batch>;
}

/** With a `part`, the records get consecutive numbers. Otherwise theirs must rise. */
export type Batch = { readonly records: SourceRecords; readonly part?: LoadPart | undefined };
