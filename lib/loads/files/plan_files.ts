/** Decides what a job with a list of loads reads of its files, and says why. Pure. */
import {
  addRanges,
  type Advice,
  type FileLoad,
  gapsOf,
  type LoadRules,
  type Notice,
  type Ranges,
  reportReadAgain,
  type Stamp,
} from "../../steps/mod.ts";
import type { ProblemCode, Warning } from "../../base/mod.ts";
import { withoutCompression } from "../../formats/compression.ts";
import { listNames } from "../../formats/known_names.ts";
import { findLateFiles, type LateFile } from "./late_files.ts";
import { type ListedFile, loadedUpTo } from "../../formats/files/listing.ts";
import { givenUp } from "./file_parts.ts";
import type { Match } from "./match_files.ts";

export type PlannedFile = {
  readonly file: ListedFile;
  readonly load: FileLoad;
  /** The offset at which reading starts. */
  readonly start: number;
  readonly skipped: Ranges;
};

export type PlanFacts = {
  readonly matches: readonly Match[];
  readonly loads: readonly FileLoad[];
  readonly optionsChecksum: number;
  readonly advice: Advice;
  readonly rules: LoadRules;
  /** See `ListState.files`. */
  readonly lastFiles: readonly (readonly [name: string, digest: string])[];
  /** The places of the dead letters that wait in their file. */
  readonly stamps: readonly (Stamp | undefined)[];
  /** See `LoadJournal.storesRecords`. */
  readonly storesRecords: boolean;
};

export class FilePlan {
  /** The files to read, in order. A skipped copy comes last, so that the list never has it without its original. */
  files: readonly PlannedFile[] = [];
  /** The entries to put into the list. */
  readonly entries: FileLoad[] = [];
  readonly notices: Notice[] = [];
  readonly errors: Warning[] = [];

  report(notice: Notice): void {
    this.notices.push(notice);
  }

  addError(text: string, code: ProblemCode = "job_failed"): void {
    this.errors.push({ code, text });
  }
}

export function planFiles(facts: PlanFacts): FilePlan {
  const plan = new FilePlan();
  const stored = new Map(facts.loads.map((load) => [load.id, load]));
  const planned: PlannedFile[] = [];
  const hasKey = facts.rules.key.length > 0;
  const late = hasKey && facts.rules.checks === "refuse"
    ? findLateFiles(facts.matches, facts.loads)
    : new Map<Match, LateFile>();
  // With a key, the last file wins, so the files after a repaired or late one are read again too.
  const firstAgain = [
    ...facts.matches.flatMap(({ load }) => hasKey && needsRepair(load, facts) ? load : []),
    ...late.values().flatMap(({ next, gone }) => gone ? [] : [next]),
  ].reduce((first, { order }) => Math.min(first, order), Infinity);
  for (const match of facts.matches) {
    const { file, load, finding } = match;
    report(match, facts, plan);
    const lateFile = late.get(match);
    if (lateFile) reportLate(file.path, lateFile, facts, plan);
    if (finding.kind === "refused" || lateFile?.gone) continue;
    const repair = !hasKey && needsRepair(load, facts) &&
      planRepair(match, facts, plan);
    if (repair) planned.push(repair);
    else if (load.order >= firstAgain && load.copyOf === undefined) {
      planned.push(planAgain(match, facts, plan));
    } else if (!load.isComplete || !stored.has(load.id)) {
      planned.push({ file, load, start: load.settled, skipped: load.written });
    } else if (load !== stored.get(load.id)) plan.entries.push(load);
  }
  reportUnfinished(facts, plan);
  reportLost(facts, plan);
  const order = facts.loads.reduce((highest, it) => Math.max(highest, it.order), 0);
  const last = facts.lastFiles;
  const earlier = new Map(last.map(([, digest], i) => [digest, order + i + 1]));
  const lateRanks = new Map(
    Array.from(late, ([{ load }, { next }]) => [load.id, next.order - 0.5]),
  );
  // What an earlier run has read keeps its order, also after a restore and a rename.
  const rankOf = ({ load, start }: PlannedFile): number => {
    const before = stored.get(load.id);
    if (before !== undefined && (!before.isComplete || start === 0)) return before.order;
    const newRank = order + last.length + 1;
    return load.isComplete
      ? newRank + 1
      : lateRanks.get(load.id) ?? earlier.get(load.digest?.slice(0, last[0]?.[1].length) ?? "") ??
        newRank;
  };
  const ordered = planned.sort((a, b) => rankOf(a) - rankOf(b))
    .map((it, i) => ({ ...it, load: { ...it.load, order: order + i + 1 } }));
  // If this run is killed, the next one must know of all files that are to be read again, or that can vanish.
  for (const { load } of ordered) {
    if (stored.has(load.id) || (!load.isComplete && !facts.rules.isCopy)) plan.entries.push(load);
  }
  plan.files = ordered;
  return plan;
}

function reportLate(
  path: string,
  { next, gone }: LateFile,
  facts: PlanFacts,
  plan: FilePlan,
): void {
  const subject = `${path} has arrived after ${next.name}`;
  if (gone === undefined) {
    const text = `${subject}; the files from there on are read again, so that their rows win`;
    return plan.report({ kind: "note", text });
  }
  plan.addError(
    `${subject}, and would overwrite newer rows; put ${gone.name} there again, or add ` +
      `${facts.advice.options.append} to let the file that arrives last win`,
  );
}

/** New options are meant to repair the dead letters of a file. */
export function needsRepair(
  { failedOptions }: FileLoad,
  { optionsChecksum }: Pick<PlanFacts, "optionsChecksum">,
): boolean {
  return failedOptions !== undefined && failedOptions !== optionsChecksum;
}

function planAgain({ file, load }: Match, facts: PlanFacts, plan: FilePlan): PlannedFile {
  if (needsRepair(load, facts)) {
    const text = `${file.path} is read again with the new options, and so are the later files; ` +
      "its rows overwrite those of later files that are gone";
    plan.report({ kind: "warning", code: "input_read_again", key: text, text });
  }
  const unread = {
    mark: undefined,
    detected: undefined,
    failedOptions: undefined,
    isComplete: false,
  };
  return { file, load: { ...loadedUpTo(load, 0), ...unread }, start: 0, skipped: [] };
}

/** Without a key, only the dead letters are read again. */
function planRepair(
  { file, load: earlier }: Match,
  facts: PlanFacts,
  plan: FilePlan,
): PlannedFile | undefined {
  const load = { ...earlier, detected: undefined, isComplete: false };
  const letters = addRanges([], facts.stamps.flatMap((it) => it?.id === load.id ? [it.range] : []));
  // Other options can move the rows of a workbook, but not the bytes of a line.
  if (letters.length > 0 && load.head !== undefined) {
    // A stored record counts as written before its outcome is known.
    const written = facts.storesRecords ? [] : load.written;
    const skipped = addRanges(written, gapsOf(letters, load.settled));
    const text = `${file.path}: its dead letters are read again with the new options`;
    plan.report({ kind: "note", text });
    return { file, load, start: 0, skipped };
  }
  if (letters.length === 0 && load.rows > 0) return undefined;
  const text =
    `${file.path} is not read again with the new options, since its other rows would be ` +
    "written twice; put the lines that have failed into a new file, and move this one away";
  plan.report({ kind: "warning", code: "earlier_state", key: `repair ${file.path}`, text });
  return undefined;
}

function report(
  { file: { path }, load, finding }: Match,
  facts: PlanFacts,
  plan: FilePlan,
): void {
  const hasKey = facts.rules.key.length > 0;
  const other = ("other" in finding && finding.other) || "a loaded file";
  const note = (text: string): void => plan.report({ kind: "note", text });
  const warn = (code: ProblemCode, text: string): void =>
    plan.report({ kind: "warning", code, key: text, text });
  switch (finding.kind) {
    case "same":
    case "new":
      return;
    case "copy":
    case "longer": {
      if (!load.isComplete) {
        return note(`${path} starts with the rows of ${other}, which are skipped`);
      }
      const remedy = load.copyOf === undefined || facts.rules.checks === "none"
        ? ""
        : `; ${facts.advice.options.append} loads it`;
      return note(`${path} has the same content as ${other}, and is skipped${remedy}`);
    }
    case "later":
      return note(
        `${path} has the same content as ${other}, and is loaded since the last file wins`,
      );
    case "repeat":
      if (hasKey) return;
      return warn("input_read_again", `${path} has all rows of ${other}, so they arrive twice`);
    case "continued_line":
      return warn(
        "line_split",
        `${path}: a last line was continued after it was read, so its first part can have arrived ` +
          "as a record too; remove that, and give files their name only when they are complete",
      );
    case "replaced": {
      const reason = "it differs from the file that was read before";
      return reportReadAgain(plan, path, { input: path, reason, hasKey });
    }
    case "refused":
      return plan.addError(
        `${path} was replaced after it was loaded, so its rows could arrive twice; if they are all ` +
          `new, give it another name or add ${facts.advice.options.append}; otherwise move it away`,
      );
  }
}

/** Such a file fails one run. */
function reportUnfinished(
  facts: PlanFacts,
  plan: FilePlan,
): void {
  const { matches, loads } = facts;
  const listed = new Set(matches.map(({ load }) => load.id));
  const names = new Set(matches.map(({ file }) => file.name));
  for (const load of loads.filter(({ id, isComplete }) => !isComplete && !listed.has(id))) {
    const isReplaced = names.has(load.name);
    const isCorrected = isReplaced && load.settled === 0 && facts.rules.isCopy;
    const text =
      `${load.name || "a file"} was ${
        isReplaced ? "replaced" : "removed"
      } before its end was read; ` +
      "put it there again to load the rest";
    if (!isCorrected) plan.report({ kind: "vanished", key: load.id, text });
    plan.entries.push(givenUp(load));
  }
}

/** A restored target is behind. It catches up only with the files that are still there. */
function reportLost(
  facts: PlanFacts,
  plan: FilePlan,
): void {
  const { matches, loads, lastFiles } = facts;
  const missing = subtractContents(lastFiles, loads);
  if (missing.length === 0) return;
  const text =
    "the target is behind the last run, as after a restore; the files that it lacks are loaded again";
  plan.report({ kind: "note", text });
  const lost = describeGone(missing, matches, matches.map(({ file }) => file));
  if (lost === undefined) return;
  const problem = `the target has lost rows of files that are gone: ${lost}; put them there again`;
  plan.addError(problem, "target_lost_rows");
}

/** Lists the loaded files that the input has neither by name nor by content. Undefined if it has all. */
export function describeGone(
  loaded: PlanFacts["lastFiles"],
  matches: readonly Match[],
  files: readonly ListedFile[],
): string | undefined {
  const names = new Set(files.map(({ name }) => withoutCompression(name)));
  const gone = subtractContents(loaded, matches.map(({ load }) => load))
    .flatMap(([name]) => names.has(withoutCompression(name)) ? [] : name);
  return gone.length === 0 ? undefined : listNames([...new Set(gone)]);
}

function subtractContents(
  files: PlanFacts["lastFiles"],
  loads: readonly FileLoad[],
): PlanFacts["lastFiles"] {
  const length = files[0]?.[1].length;
  const digests = loads.flatMap((it) => [it.digest, ...it.otherDigests]);
  const known = new Set(digests.map((it) => it?.slice(0, length)));
  return files.filter(([, digest]) => !known.has(digest));
}
