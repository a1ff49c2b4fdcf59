/** The files of a load. They are one group, and a file that cannot be read does not stop the others. */
import { type Message, NO_BYTES, type Warning } from "../../base/mod.ts";
import { findStep, sinksOf } from "../../engine/catalog/mod.ts";
import type { FileOffer, ListedFile, Listing } from "../../formats/files/listing.ts";
import { describeFileError, inTurn, ListingReader } from "../../formats/files/listing_reader.ts";
import {
  baseNumber,
  type DeclaredTables,
  type Offer,
  STEP_ADVICE,
  typesLoadOf,
} from "../../steps/mod.ts";
import { type Batch, type Group, type Input, type Targets, Unit } from "../group.ts";
import { isDatabase } from "../job/loaded_source.ts";
import { readKeptTypes, saveKeptTypes } from "../list/kept_types.ts";
import type { LoadParts } from "../parts.ts";
import { checkDeclaredFiles } from "../sinks/declared_columns.ts";
import { findDirectSink, type SinkPlan } from "../sinks/sinks.ts";
import { encodeMark, givenUp, toEndBatch, toFileBatch } from "./file_parts.ts";
import type { PlannedFile } from "./plan_files.ts";
import { UnlistedFiles } from "./unlisted_files.ts";
import { replacedBy } from "../../engine/catalog/mod.ts";

/** Without a list of loads, a file has no entry. */
type DueFile = Pick<PlannedFile, "file"> & Partial<PlannedFile>;

type Surveyed = {
  readonly offer: FileOffer;
  readonly listing: Listing;
  readonly reader: ListingReader;
  /** The files that are not read to their end yet, the next one last. */
  readonly due: DueFile[];
  readonly totalBytes: number;
};

export class FileInput extends Unit implements Input {
  #surveyed: Surveyed | undefined;
  #unlisted: UnlistedFiles | undefined;
  #isPlanned = false;
  /** The end of the last record that was delivered of the next file. */
  #offset: number | undefined;
  /** Without a list of loads: the sequence numbers before the next file, and of the last record. */
  #base: bigint | undefined;
  #last = 0n;
  #doneBytes = 0;

  constructor(private readonly parts: LoadParts) {
    super();
  }

  /** After an outage, it continues with the record after the last one. */
  async *survey(offer: Offer): AsyncGenerator<Group> {
    const surveyed = this.#surveyed ??= await this.#survey(offer as FileOffer);
    if (surveyed === undefined) return;
    try {
      yield {
        writes: "with_job",
        units: [this],
        declare: () => this.#isPlanned ? undefined : this.#declare(surveyed),
        adopt: (plans) => this.#adopt(surveyed, plans),
      };
    } finally {
      surveyed.reader.tables?.report();
    }
  }

  toError(error: unknown): unknown {
    return error;
  }

  async end(isFinished: boolean): Promise<void> {
    if (isFinished) await this.#unlisted?.removeLetters();
  }

  async *read(): AsyncGenerator<Batch> {
    const surveyed = this.#surveyed as Surveyed;
    const { due } = surveyed;
    const files = inTurn(due.flatMap(({ file, load }) => load?.isComplete ? [] : file).reverse());
    for (let next; (next = due.at(-1)) !== undefined; due.pop()) {
      const { load } = next;
      if (load?.isComplete) {
        yield toEndBatch(load.id, () => load);
        continue;
      }
      files.next();
      try {
        yield* this.#readFile(surveyed, next);
        if (load) yield toEndBatch(load.id, (it) => ({ ...it, isComplete: true }));
      } catch (error) {
        this.#fail(surveyed.offer, next.file, describeFileError(next.file, error));
        if (load) yield toEndBatch(load.id, givenUp);
      }
      this.#offset = this.#base = undefined;
      this.#doneBytes += next.file.size;
    }
  }

  /** Returns undefined if nothing is to be loaded, since files have failed. */
  async #survey(offer: FileOffer): Promise<Surveyed | undefined> {
    const { job, source, list, report } = this.parts;
    const { options, context } = offer;
    const listing = await offer.list();
    const unlisted = this.#unlisted = list && new UnlistedFiles(list, listing, options);
    const hasLoaded = await unlisted?.open() ?? false;
    if (listing.files.length === 0) listing.onEmpty?.(hasLoaded);
    const reader = new ListingReader(options, listing, context, job.signal);
    const rules = {
      keptTypes: await this.#readTypes(),
      hasKey: sinksOf(source.spec).some((it) =>
        findStep("sink", it.builtin)?.replica?.readOptions(it.config).hasKey
      ),
      isListed: list !== undefined,
      checksEnds: source.sinks.some(isDatabase),
    };
    // 0.5.0 kept no types, and found them in all files at each run.
    const surveysAll = list
      ? unlisted?.isConverted && options.detectTypes && rules.keptTypes === undefined
      : !listing.skipsExisting;
    const failed = new Map<ListedFile, Message>();
    // Without a file that has failed, the plan for the others can change.
    for (;;) {
      const plan = await unlisted?.plan(failed);
      const readable = listing.files.filter((it) => !failed.has(it));
      const all = surveysAll ? readable.flatMap((file) => file.size > 0 ? { file } : []) : [];
      const due: DueFile[] = plan ? [...plan.files] : all;
      const unread = due.flatMap(({ file, load }) => load?.isComplete ? [] : file);
      const empty = readable.filter(({ size }) => size === 0);
      const errors = await reader.survey(surveysAll ? readable : [...unread, ...empty], rules);
      for (const [file, message] of errors) failed.set(file, message);
      if (errors.size > 0 && (list || this.#mayLoadPart())) continue;
      if (errors.size > 0) reader.tables?.report();
      for (const [file, message] of failed) this.#fail(offer, file, message);
      if (errors.size > 0 || (failed.size > 0 && due.length === 0 && !hasLoaded)) return undefined;
      for (const notice of plan?.notices ?? []) await context.status.report(notice);
      for (const error of plan?.errors ?? []) this.#addError(error);
      for (const entry of plan?.entries ?? []) list?.kept.list.put(entry);
      for (const { file, load, start = 0 } of due) {
        if (load === undefined || load.isComplete) continue;
        const action = start > 0 ? "continued" : load.rows > 0 ? "reread" : "new";
        report.addResult({ name: file.path, action });
      }
      const loaded = plan?.matches.find(({ load }) => load.isComplete);
      if (loaded && unread.length > 0) await reader.startAfter(loaded.file);
      const totalBytes = unread.reduce((sum, { size }) => sum + size, 0);
      return { offer, listing, reader, due: due.reverse(), totalBytes };
    }
  }

  /** Without a list of loads, a job that fails keeps only the rows that it has added to a database. */
  #mayLoadPart(): boolean {
    const { sinks } = this.parts.source;
    return sinks.some(isDatabase) && !sinks.some(replacedBy);
  }

  #declare({ reader, listing }: Surveyed): DeclaredTables | undefined {
    const { job, source: { spec, stage }, list, report } = this.parts;
    const isTyped = reader.tables !== undefined && (list !== undefined || !listing.skipsExisting);
    // A run without new files still has the sinks look at their targets.
    if (!isTyped && list === undefined && job.input.kind !== "dry_run") return undefined;
    const declared = reader.tables?.declare() ?? { tables: [] };
    const { tables } = declared;
    const isPartial = list?.kept.list.ofKind("file").some(({ rows }) => rows > 0) === true;
    const advice = job.advice ?? STEP_ADVICE;
    checkDeclaredFiles({ spec, sourceId: stage.id, tables, isPartial, advice });
    report.hasNoTables = tables.length === 0 && (isTyped || list !== undefined);
    return declared;
  }

  async #adopt(
    { reader: { tables } }: Surveyed,
    plans: readonly SinkPlan[],
  ): Promise<readonly Targets[]> {
    const { spec, stage } = this.parts.source;
    if (this.#isPlanned) return [];
    const direct = plans.find(({ stageId }) => stageId === findDirectSink(spec, stage.id));
    tables?.adopt(direct?.tables ?? []);
    const types = tables?.encodeKept();
    if (types !== undefined) await this.#saveTypes(types);
    tables?.report();
    this.#isPlanned = true;
    return plans;
  }

  async *#readFile(
    { offer, listing, reader, totalBytes }: Surveyed,
    due: DueFile,
  ): AsyncGenerator<Batch> {
    const { feed: { memory }, list, journal } = this.parts;
    const { file, load, start: first = 0, skipped = [] } = due;
    if (load && this.#offset === undefined) {
      list?.kept.list.put(load);
      list?.fileStarts.set(load.id, first);
    }
    let start = this.#offset ??= first;
    const after = { sequence: this.#last };
    const used = file.changedMs === undefined ? { usedUpTo: journal.progress.base } : undefined;
    const base = this.#base ??= load
      ? 0n
      : baseNumber("bytes", file.changedMs ?? this.parts.job.clock.wall(), after, used);
    const positionAt = load ? encodeMark : () => NO_BYTES;
    const read = { start, detected: load?.detected || undefined, memory, base, positionAt };
    const { optionsChecksum = 0 } = listing;
    for await (const { records, detected, readBytes } of reader.read(file, read)) {
      yield load
        ? toFileBatch({ id: load.id, records, start, skipped, detected, optionsChecksum })
        : { records };
      this.#last = records.at(-1)!.sequence;
      start = this.#offset = Number(this.#last - base);
      offer.context.status.setProgress(0, this.#doneBytes + readBytes, totalBytes);
    }
  }

  #fail({ context: { redact = String } }: FileOffer, { path }: ListedFile, message: Message): void {
    const { job, source, report } = this.parts;
    const reason = redact(message.text);
    job.listener.onError(source.stage.id, message);
    this.#addError({ ...message, code: "job_failed", text: reason, subject: redact(path) });
    report.results.delete(path);
    report.addResult({ name: redact(path), action: "failed", reason });
  }

  #addError(error: Warning): void {
    const { source: { spec, stage }, report } = this.parts;
    report.addError(error, { pipelineId: spec.id, stageId: stage.id });
  }

  async #readTypes(): Promise<string | undefined> {
    const { job: { dataDir }, source: { spec, stage }, list } = this.parts;
    if (list) return list.kept.list.ofKind("types")[0]?.text;
    return dataDir === undefined ? undefined : await readKeptTypes(dataDir, spec.id, stage.id);
  }

  async #saveTypes(text: string): Promise<void> {
    const { job: { dataDir, input }, source: { spec, stage }, list } = this.parts;
    if (list) return list.kept.list.put(typesLoadOf(text));
    if (dataDir === undefined || input.kind === "dry_run") return;
    await saveKeptTypes(dataDir, spec.id, stage.id, text);
  }
}
