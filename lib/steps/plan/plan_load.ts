/** Makes the plan of a job from the facts. It reads and writes nothing. */
import type { Message } from "../../base/mod.ts";
import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import { inAnyCase, lettersOf, toSnakeCase } from "../names.ts";
import { chooseTable } from "./choose_table.ts";
import { findColumn, nameColumns } from "./column_names.ts";
import type {
  DatabaseRules,
  DeclaredTables,
  ExistingTable,
  SinkRules,
  TableRules,
  TargetFacts,
} from "./facts.ts";
import {
  type ColumnPlan,
  type Decision,
  type LoadPlan,
  messagesOf,
  type TablePlan,
} from "./plan.ts";
import { planColumn } from "./plan_column.ts";

const LISTED_NAMES = 8;

export function planLoad(
  input: DeclaredTables,
  targets: readonly TargetFacts[],
  rules: SinkRules,
): LoadPlan {
  const requested = new Set(targets.map(({ name }) => name));
  const tables = targets.map((target) => planTable(input, target, requested, rules));
  const plans = tables.map(({ value }) => value);
  const ofJob = { value: undefined, ...checkEmptyFiles(input, rules) };
  const blank = { value: undefined, refusals: findBlankSheets(input, rules) };
  const shared = { value: undefined, refusals: findSharedTables(plans) };
  return { tables: plans, ...messagesOf([ofJob, blank, shared, ...tables]) };
}

function planTable(
  { isDirect = false, widensToText = false, asksForData }: DeclaredTables,
  target: TargetFacts,
  requested: ReadonlySet<string>,
  rules: SinkRules,
): Decision<TablePlan> {
  const { input } = target;
  const chosen = chooseTable(target, requested);
  const existing = chosen.value;
  const name = existing?.name ?? target.name;
  const canConvert = isDirect && input?.surveys !== undefined;
  const named = nameColumns(input, existing, rules, canConvert);
  const columns = named.value.map((column) =>
    planColumn(column, findColumn(existing, column.field, named.value, rules.database), {
      table: name,
      rules: rules.keepsRows ? { ...rules, mode: "append" } : rules,
      canConvert,
      widensToText,
      isTransformed: input?.isTransformed === true,
    })
  );
  const isNew = rules.kind === "database" && existing === undefined;
  const hasData = isNew ? false : existing?.hasData ?? target.hasData;
  const plan: TablePlan = {
    input,
    requestedName: target.name,
    name,
    action: isNew || rules.mode === "refuse" && existing === undefined
      ? "create"
      : rules.mode === "refuse"
      ? "append"
      : rules.mode,
    columns: columns.map(({ value }) => value),
    ...existing && {
      existingColumns: existing.storedNames ?? existing.columns.map(({ name }) => name),
    },
    ...asksForData && hasData !== undefined ? { hasData } : {},
  };
  const own = {
    value: undefined,
    refusals: [target.refusal ?? [], existing?.refusal ?? []].flat(),
  };
  const checks = rules.database === undefined ? [] : [checkColumns(plan, existing, rules.database)];
  return { value: plan, ...messagesOf([own, chosen, named, ...checks, ...columns]) };
}

function checkColumns(
  plan: TablePlan,
  existing: ExistingTable | undefined,
  rules: DatabaseRules,
): Decision<undefined> {
  const { name, columns, input } = plan;
  const fields = [...new Set(columns.map(({ field }) => field))];
  const added = [...new Set(columns.filter(isAdded).map(({ field }) => field))];
  const refusals: Message[] = [];
  const invalid = rules.checkNames(fields);
  if (invalid !== undefined) refusals.push({ text: invalid, options: [["columns"]] });
  const missingKey = rules.key.find((key) => !fields.includes(inAnyCase(fields, key)));
  if (missingKey !== undefined && fields.length > 0 && !input?.isTransformed) {
    const table = input?.metadata.get("table") ?? "the input";
    const hint = didYouMean(closestMatch(missingKey, fields));
    refusals.push({ text: `${table} has no column ${quote(missingKey)} for the key${hint}` });
  }
  if (existing?.rules !== undefined && missingKey === undefined && !input?.isTransformed) {
    refusals.push(...checkRules(plan, existing.rules, rules));
  }
  if (!rules.creates || added.length === 0) return { value: undefined, refusals };
  const count = (existing?.columns.length ?? 0) + added.length;
  if (count > rules.maxColumns) {
    const text = `table ${name} would have ${count} columns; the limit is ${rules.maxColumns}; ` +
      "split the input, or write it to a file of JSON lines";
    refusals.push({ text });
  }
  if (existing === undefined) return { value: undefined, refusals };
  const mismatch = input?.isTransformed ? undefined : findMismatch(plan, existing, added);
  if (mismatch !== undefined) refusals.push(mismatch);
  const text = `table ${name} gets the ${added.length === 1 ? "column" : "columns"} ${list(added)}`;
  return { value: undefined, refusals, notes: mismatch === undefined ? [{ text }] : [] };
}

/** Returns what the table would refuse in every row. */
function checkRules(
  { name, columns, action }: TablePlan,
  { uniqueKeys, requiredColumns }: TableRules,
  { key }: DatabaseRules,
): Message[] {
  if (columns.length === 0) return [];
  const refusals: Message[] = [];
  const wanted = new Set(key.map((it) => it.toLowerCase()));
  const isIndexed = uniqueKeys.some((names) => names.every((it) => wanted.has(it.toLowerCase())));
  if (key.length > 0 && !isIndexed) {
    const isMissing = columns.some((it) => isAdded(it) && wanted.has(it.field.toLowerCase()));
    const remedy = isMissing ? "rename or add that column" : "add one";
    const text =
      `table ${name} has no primary key or unique index on ${list(key)}; ${remedy}, or ` +
      "correct the key";
    refusals.push({ text });
  }
  const filled = new Set(columns.flatMap(({ target }) => target.kind === "new" ? [] : target.name));
  const missing = requiredColumns.filter((it) => !filled.has(it));
  // An update needs only the columns that it changes.
  if (missing.length > 0 && action !== "update") {
    const text = `table ${name} needs a value for ${list(missing)}, which the input lacks; add ` +
      "that to the input, or give the column a default";
    refusals.push({ text });
  }
  return refusals;
}

function isAdded({ target }: ColumnPlan): boolean {
  return target.kind === "new";
}

/** New columns would stand beside those that are meant, which would stay null. */
function findMismatch(
  { name, columns, input }: TablePlan,
  existing: ExistingTable,
  added: readonly string[],
): Message | undefined {
  const used = new Set(columns.flatMap(({ target }) => target.kind === "new" ? [] : target.name));
  const unused = existing.columns.map((it) => it.name).filter((it) => !used.has(it));
  const byLetters = new Map(unused.map((it) => [lettersOf(it), it]));
  const twin = added.find((it) => byLetters.has(lettersOf(it)));
  if (twin === undefined && used.size > 0) return undefined;
  const problem = twin === undefined
    ? `no column of the input (${list(added)}) is in table ${name} (${list(unused)})`
    : `table ${name} has the column ${quote(byLetters.get(lettersOf(twin)) ?? "")}, ` +
      `but the input has ${quote(twin)}`;
  const isOfFiles = input?.surveys !== undefined;
  if (isOfFiles && twin !== undefined && unused.includes(toSnakeCase(twin))) {
    return { text: `${problem}; set snakeCase to true`, options: [["snakeCase", "true"]] };
  }
  const rename = isOfFiles ? "name the input's columns with columns" : "rename them with a query";
  return {
    text: `${problem}; ${rename}, add them to the table, or choose another table`,
    options: [isOfFiles ? ["columns"] : ["query"]],
  };
}

/** A file without even a header is more likely a failed download than an empty table. */
function checkEmptyFiles(
  { emptyFiles = [], tables }: DeclaredTables,
  { mode }: SinkRules,
): Pick<Decision<undefined>, "refusals" | "warnings"> {
  // The job itself reports an input that is empty as a whole.
  if (emptyFiles.length === 0 || tables.length === 0) return {};
  const problem = `${list(emptyFiles, String)} ${emptyFiles.length === 1 ? "is" : "are"} empty`;
  if (mode !== "replace") return { warnings: [{ code: "input_empty", text: problem }] };
  const text = `${problem}, so rows can be missing; remove empty files, or give them a header`;
  return { refusals: [{ text }] };
}

/** A blank sheet has no columns, so its table would keep the old rows beside the replaced ones. */
function findBlankSheets({ blankSheets, tables }: DeclaredTables, { mode }: SinkRules): Message[] {
  if (mode !== "replace" || tables.length === 0) return [];
  return [...blankSheets ?? []].flatMap(([file, sheets]) =>
    Array.from(sheets, (sheet): Message => ({
      text: `sheet ${quote(sheet)} of ${file} is blank, so its rows cannot be replaced; ` +
        "give it a header, or list it in excludeSheets",
      options: [["excludeSheets", sheet]],
    }))
  );
}

/** Two inputs can find one table by other names than their own. */
function findSharedTables(plans: readonly TablePlan[]): Message[] {
  return [...Map.groupBy(plans, ({ name }) => name)].flatMap(([name, [first, second]]) => {
    if (second === undefined) return [];
    const both = `${first?.requestedName} and ${second.requestedName}`;
    return { text: `${both} would both be written to table ${name}; load them one by one` };
  });
}

function list(names: readonly string[], show: (name: string) => string = quote): string {
  const more = names.length - LISTED_NAMES;
  return names.slice(0, LISTED_NAMES).map(show).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

function quote(name: string): string {
  return JSON.stringify(name);
}
