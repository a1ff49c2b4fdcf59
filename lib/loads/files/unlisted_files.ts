/** Subtracts the list of loads from a listing. It reads the files that have changed, to compare their content. */
import type { Message } from "../../base/mod.ts";
import { toSlashes } from "../../base/paths/mod.ts";
import type { ListedFile, Listing, ListingOptions } from "../../formats/files/listing.ts";
import { describeFileError, inTurn, useFile } from "../../formats/files/listing_reader.ts";
import { columnsInPath } from "../../formats/hive_paths.ts";
import type { ReadOptions } from "../../formats/record_reader.ts";
import { tableNameOf } from "../../formats/typing/names.ts";
import { parseStamp, PermanentError, type Stamp } from "../../steps/mod.ts";
import type { ListedRun } from "../list/listed_run.ts";
import { type Content, findMarks, readContent } from "./content.ts";
import { type Match, matchFiles } from "./match_files.ts";
import { describeGone, type FilePlan, needsRepair, planFiles } from "./plan_files.ts";

export class UnlistedFiles {
  /** Whether this run has made the list from the positions of an earlier release. */
  isConverted = false;
  readonly #contents = new Map<ListedFile, Content>();
  #stamps: Promise<readonly (Stamp | undefined)[]> | undefined;

  constructor(
    private readonly run: ListedRun,
    private readonly listing: Listing,
    private readonly options: ListingOptions,
  ) {}

  /** Returns whether earlier runs have listed any file. Throws PermanentError. */
  async open(): Promise<boolean> {
    await this.run.open((earlier) => {
      this.isConverted = true;
      return this.listing.convert?.(earlier) ?? [];
    });
    return this.run.kept.list.ofKind("file").length > 0;
  }

  /** Changes nothing in the list. It leaves out the files in `failed`, and adds those that it cannot read. */
  async plan(
    failed: Map<ListedFile, Message>,
  ): Promise<FilePlan & { readonly matches: readonly Match[] }> {
    const {
      listing,
      options,
      run: { kept, kept: { options: { source: { rules }, job, ...facts } } },
    } = this;
    const { optionsChecksum = 0, skipsExisting, nameKey } = listing;
    const skipsAll = skipsExisting === true &&
      (facts.isFromStart || (facts.state ?? facts.earlier) === undefined);
    const optionsOf = ({ path }: ListedFile): ReadOptions => ({
      ...options,
      name: path,
      signal: job.signal,
    });
    const loads = kept.list.ofKind("file");
    const filled = listing.files.filter((it) => it.size > 0 && !failed.has(it));
    const matches = await matchFiles(filled, loads, {
      hasKey: rules.key.length > 0,
      hasAppend: rules.checks === "none",
      readsReplaced: rules.dropsRepeats,
      skipsAll,
      hasFileColumn: Boolean(options.fileColumn) || rules.readsFileNames,
      scopeOf: (name) => scopeOf(name, options),
      nameKey,
    }, {
      readContents: async (files) => {
        for (const file of inTurn(files.filter((it) => !this.#contents.has(it)))) {
          await useFile(file, (it) => readContent(it, optionsOf(file))).then(
            (content) => this.#contents.set(file, content),
            (error: unknown) => failed.set(file, describeFileError(file, error)),
          );
        }
        return this.#contents;
      },
      findMarks: (file, marks) =>
        useFile(file, (it) => findMarks(it, optionsOf(file), marks))
          .catch((error: unknown) =>
            Promise.reject(new PermanentError(describeFileError(file, error)))
          ),
    });
    kept.goneFiles = describeGone(kept.forgotten.files, matches, listing.files);
    const failedNames = new Set(failed.keys().map(({ name }) => name));
    const plan = planFiles({
      matches,
      loads: loads.filter(({ name }) => !failedNames.has(name)),
      optionsChecksum,
      advice: kept.advice,
      rules,
      lastFiles: kept.lastFiles,
      stamps: loads.some((it) => needsRepair(it, { optionsChecksum }))
        ? await this.#readStamps()
        : [],
      storesRecords: kept.storage !== "never",
    });
    for (const { load } of skipsAll ? plan.files : []) plan.entries.push(load);
    return Object.assign(plan, { matches });
  }

  /** Removes the dead letters of the lines that a finished run has read again. Each is written, or has a new one. */
  async removeLetters(): Promise<void> {
    const { fileStarts, kept: { list, options: { job: { rejects }, source: { spec } } } } =
      this.run;
    const stamps = list.isSaved && fileStarts.size > 0 ? await this.#readStamps() : [];
    const isOld = stamps.map((it) =>
      it !== undefined && it.range[1] > (fileStarts.get(it.id) ?? Infinity)
    );
    if (isOld.includes(true)) await rejects?.remove(spec.id, (index) => isOld[index] === true);
  }

  #readStamps(): Promise<readonly (Stamp | undefined)[]> {
    const { job: { rejects }, source: { spec } } = this.run.kept.options;
    return this.#stamps ??= Promise.resolve(rejects?.readStamps(spec.id) ?? [])
      .then((all) => all.map((it) => parseStamp(it)));
  }
}

/** The tables of a workbook have the names of its sheets. */
function scopeOf(name: string, { tables, partitions }: ListingOptions): string {
  const table = tables && !/\.xls.$/i.test(name) ? tableNameOf(name) : "";
  return partitions === false || !name.includes("=")
    ? table
    : `${table} ${[...columnsInPath(toSlashes(name))]}`;
}
