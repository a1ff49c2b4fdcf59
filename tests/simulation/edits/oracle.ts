/** It knows stages by what they do to a record, and never by their ids. */
import type { Millis } from "../../../lib/base/mod.ts";
import type { Invariant } from "../invariant.ts";
import { recordKey } from "../record_path/item.ts";
import type { SentRecord } from "../record_path/oracle/history.ts";
import type { World } from "../world.ts";
import { type Layout, PIPELINE_ID } from "./layout.ts";

export const EDIT_CHECKS = {
  everySink: "every sink that stays gets every record",
  oneVersion: "a record passes the steps of one version",
  newVersion: "waiting records follow the new version",
  once: "an edit repeats no record at a sink",
  identity: "a stage keeps its id",
  progress: "delivery continues after the edits",
} as const;

type Version = { readonly layout: Layout; readonly from: Millis; until: Millis };

export class EditOracle implements Invariant {
  readonly name = "edits";
  /** By the description of their specification. */
  readonly layouts = new Map<string, Layout>();
  readonly versions: Version[] = [];
  /** By record key: the steps and sinks that have refused it. */
  readonly #refusals = new Map<string, Set<string>>();
  /** Keys of the records that an operator has tried to replay. */
  readonly replayed = new Set<string>();
  /** Sink and record key. */
  readonly #written = new Set<string>();
  /** How long a node can act on an outdated pipeline. */
  readonly #lagMs: Millis;

  /** `isCalm`: no node fails, so nothing but an edit can repeat a record or delay a version. */
  constructor(
    readonly world: World,
    readonly streams: ReadonlyMap<string, readonly SentRecord[]>,
    readonly isCalm: boolean,
  ) {
    this.#lagMs = isCalm ? 1_000 : Infinity;
  }

  get current(): Layout | undefined {
    return this.versions.at(-1)?.layout;
  }

  get refusedCount(): number {
    return this.#refusals.size;
  }

  onCommit(): void {
    const { now, ledger: { reference } } = this.world;
    const layout = this.layouts.get(reference.pipelines.get(PIPELINE_ID)?.spec.description ?? "");
    if (layout === undefined || layout === this.current) return;
    for (const last of this.versions.slice(-1)) last.until = now;
    this.versions.push({ layout, from: now, until: Infinity });
  }

  onRecordRefused(stage: string, key: string): void {
    this.#refusals.set(key, (this.#refusals.get(key) ?? new Set<string>()).add(stage));
  }

  onWritten(sink: string, item: { stream: string; n: number }, trail: string): void {
    const { world } = this;
    const key = recordKey(item);
    const { sentAt } = this.streams.get(item.stream)![item.n - 1]!;
    const fits = (since: Millis) =>
      this.#layoutsSince(since).some(({ steps }) => steps.join("") === trail);
    const what = `${sink} got ${key} after the steps "${trail}"`;
    if (!fits(sentAt)) world.fail(EDIT_CHECKS.oneVersion, what);
    if (!this.#refusals.has(key) && !fits(world.now)) world.fail(EDIT_CHECKS.newVersion, what);
    // Records behind a refused one come again.
    const isRepeated = this.#written.has(`${sink} ${key}`) && this.#refusals.size === 0;
    if (isRepeated && this.isCalm && this.#stays(sink, sentAt)) {
      world.fail(EDIT_CHECKS.once, `${sink} got ${key} again`);
    }
    this.#written.add(`${sink} ${key}`);
  }

  /** The keys among `dead` that may stay dead letters: a step has refused them, and the steps were edited since. */
  findStuck(dead: ReadonlySet<string>): Set<string> {
    const stuck = [...this.streams.values()].flat().filter((record) => {
      const trails = new Set(this.#layoutsSince(record.sentAt).map(({ steps }) => steps.join("")));
      const stages = this.#refusals.get(recordKey(record));
      return trails.size > 1 && stages?.values().some((stage) => stage.length === 1);
    });
    return new Set(stuck.map(recordKey)).intersection(dead);
  }

  /** For `stuck`, see `findStuck`. */
  checkSinks(stuck: ReadonlySet<string>): void {
    for (const record of [...this.streams.values()].flat()) {
      const key = recordKey(record);
      if (record.ackedAt === undefined || stuck.has(key)) continue;
      for (const sink of this.current?.sinks ?? []) {
        if (!this.#stays(sink, record.sentAt)) continue;
        this.world.coverage.count("records owed to a sink");
        if (this.#written.has(`${sink} ${key}`)) continue;
        return this.world.fail(EDIT_CHECKS.everySink, `${sink} did not get ${key}`);
      }
    }
  }

  #stays(sink: string, since: Millis): boolean {
    return this.#layoutsSince(since).every(({ sinks }) => sinks.includes(sink));
  }

  #layoutsSince(time: Millis): Layout[] {
    return this.versions.filter(({ until }) => until >= time - this.#lagMs).map((it) => it.layout);
  }
}
