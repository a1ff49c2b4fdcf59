/** The tables of a load, divided into groups. After a lost connection, it continues with those that have no result. */
import { decodePosition } from "../../databases/tables/cursor.ts";
import { whyNotPolled } from "../../databases/tables/options.ts";
import type { Snapshot, TableRules } from "../../databases/tables/snapshot.ts";
import { toEntry } from "../../databases/tables/stored_entry.ts";
import { checkSync } from "../../databases/tables/table_rules.ts";
import { rulesOf, type TableOffer } from "../../databases/tables/table_source.ts";
import { StepRecord } from "../../model/record/mod.ts";
import {
  type Advice,
  type EarlierProgress,
  type Offer,
  PermanentError,
  type TableLoad,
} from "../../steps/mod.ts";
import type { Group, Input } from "../group.ts";
import type { LoadParts } from "../parts.ts";
import { KeyReplay } from "./key_replay.ts";
import { ListedGroup } from "./listed_group.ts";
import { findStale } from "./stale_targets.ts";
import { SyncGroup, type SyncParts } from "./sync_group.ts";
import { SyncTargets } from "./sync_targets.ts";
import { ONLY_ID, TableResults } from "./table_results.ts";
import { TableSurvey } from "./table_survey.ts";
import type { DueTable } from "./table_unit.ts";
import { surveyWhole } from "./whole_group.ts";

export class TableInput implements Input {
  readonly #ended = new Set<string>();
  readonly #synced = new Set<string>();
  readonly #targets: SyncTargets;
  #offer: TableOffer | undefined;
  #replay: KeyReplay | undefined;
  #lastListed: ListedGroup | undefined;

  constructor(private readonly parts: LoadParts) {
    this.#targets = new SyncTargets(parts);
  }

  async *survey(given: Offer): AsyncGenerator<Group> {
    const { job, source, list, report } = this.parts;
    const offer = this.#offer = given as TableOffer;
    const rules = rulesOf(offer.options, offer.context.mode, {
      ...source.rules,
      timeoutMs: job.timeoutMs,
    });
    if (rules.form === "whole") {
      await using cleanUp = new AsyncDisposableStack();
      const snapshot = await offer.database.open(rules, cleanUp);
      report.hasNoTables = snapshot.tables.length === 0;
      return yield await surveyWhole(offer, snapshot, rules);
    }
    checkRules(offer, rules);
    await list?.open((earlier) => convert(earlier, rules.advice));
    if (list !== undefined && job.input.kind === "replay") {
      this.#replay ??= new KeyReplay(
        list.kept,
        await Array.fromAsync(job.input.read(), (it) => new StepRecord(it.record)),
      );
    }
    const results = new TableResults(report, offer, rules, this.#ended);
    const parts = { ...this.parts, rules, results, targets: this.#targets, synced: this.#synced };
    await using survey = new TableSurvey(parts, offer, this.#replay);
    for await (const due of survey.findDue()) yield* this.#divide(parts, due);
    warnOfStale(parts, survey.snapshot);
  }

  toError(error: unknown): unknown {
    return this.#offer?.database.toError(error) ?? error;
  }

  async end(): Promise<void> {
    const { source: { sinks, rules }, list, report } = this.parts;
    const hasRest = report.discardedCount > 0 || this.#lastListed?.isUnfinished;
    if (hasRest && list?.kept.storage === "never" && sinks.length > 1 && !rules.updates) {
      list.kept.warn(
        "records_sent_again",
        "the next run reads the last rows of a failed table again, and a sink without a key can have them already",
      );
    }
    await this.#replay?.removeLetters();
  }

  /** A sync can fail for a row that refers to a new one of a table with a cursor, so its retries come last. */
  *#divide(parts: SyncParts, due: readonly DueTable[]): Generator<Group> {
    const { synced, listed = [] } = Object.groupBy(
      due,
      ({ method }) => method.kind === "sync" ? "synced" : "listed",
    );
    const sync = synced && new SyncGroup(parts, synced);
    if (sync) yield sync;
    while (listed.length > 0) {
      const group = this.#lastListed = new ListedGroup(parts, listed);
      yield group;
      listed.unshift(...group.retries);
    }
    const retries = [...sync?.retries ?? []];
    for (const group of retries) {
      yield group;
      retries.push(...group.retries);
    }
  }
}

/** Throws PermanentError. */
function checkRules({ options, context }: TableOffer, rules: TableRules): void {
  const problem = rules.hasSeveralTables || rules.syncs ? undefined : whyNotPolled(options);
  if (problem !== undefined) throw new PermanentError(problem);
  if (rules.overlapMs > 0 && !rules.updates) {
    throw new PermanentError(
      `${rules.advice.options.overlap} would write rows twice; give each sink a key, or remove it`,
    );
  }
  checkSync(rules, context.mode);
}

function warnOfStale(
  { rules, results, targets, synced }: SyncParts,
  { tables, skipped }: Snapshot,
): void {
  const others = tables.filter((it) => !synced.has(results.idOf(it))).map((it) =>
    results.nameOf(it)
  );
  const names = findStale(targets.unclaimed, rules.selection, [
    ...others,
    ...skipped.map(({ sqlName }) => sqlName),
  ]);
  if (names.length === 0) return;
  results.warn(
    "target_layout",
    `no table of the source fills ${
      names.join(", ")
    } in the target; a sync cannot tell whether that is stale, or another job or pipeline writes to it`,
  );
}

/** A directory without a list has the position of one table or query. */
function convert({ points }: EarlierProgress, advice: Advice): TableLoad[] {
  const stored = points.get(0)?.position;
  if (!stored?.length) return [];
  const columns = Object.keys(JSON.parse(new TextDecoder().decode(stored)));
  return [{ ...toEntry(decodePosition(stored, columns, [], advice), columns), id: ONLY_ID }];
}
