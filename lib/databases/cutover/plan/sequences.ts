/** Identities and sequences, and their counters. */
import type { Draft } from "./draft.ts";
import { planSchema } from "./objects.ts";
import { reportKept } from "./own_tables.ts";
import { columnOf, type Pair } from "./pair.ts";
import type { Column, Sequence } from "../../../steps/capabilities/cutover/schema.ts";
import { qualify, quoteName, quoteText } from "./sql.ts";
import { findUnset, isNamedAfter, UNSET_COUNTER } from "./unowned_sequences.ts";

const MAX_COUNTER = 2n ** 63n - 1n;

type Owner = { readonly pair: Pair; readonly column: Column };
/** `reference` is an expression for `setval`. */
type Found = { readonly reference: string; readonly present?: Sequence };

export function planSequences(draft: Draft): void {
  for (const sequence of draft.input.source.sequences) {
    const pair = sequence.owner && draft.pairs.get(sequence.owner.table);
    const column = pair && columnOf(pair, sequence.owner?.column ?? "");
    const { counter, id } = sequence;
    const leaveOut = (name: string, reason: string) =>
      draft.leftOut.push({ topic: "sequences", name, reason });
    if (sequence.isUnrelated && find(draft, sequence, undefined) === undefined) {
      leaveOut(`sequence ${id}`, "");
    } else if (pair !== undefined && column === undefined && sequence.identity !== undefined) {
      draft.leaveOut(
        pair,
        { topic: "sequences", what: `counter of column ${sequence.owner?.column}` },
        "the column is not the same in the target",
      );
    } else if (typeof counter === "string") {
      if (sequence.isUnrelated) leaveOut(`counter of ${id}`, counter);
      else draft.problems.push(counter);
    } else if (counter.value > MAX_COUNTER) {
      leaveOut(`counter of ${id}`, `${counter.value} is above the limit of a sequence`);
    } else if (pair !== undefined || sequence.identity === undefined) {
      const owner = pair && column && { pair, column };
      const found = find(draft, sequence, owner);
      if (found === undefined && sequence.identity && owner?.column.default !== undefined) {
        draft.differ(
          "definitions",
          `column ${owner.column.name} of ${owner.pair.label}`,
          `keeps its default ${owner.column.default.text}, which must avoid the copied ids; drop it to get the source's counter`,
        );
        continue;
      }
      if (found === undefined && owner && draft.keeps(owner.pair)) {
        reportKept(draft, `counter of column ${owner.column.name} of ${owner.pair.label}`);
        continue;
      }
      const { reference, present } = found ?? create(draft, sequence, owner);
      if (present !== undefined && !isBehind(present, sequence)) continue;
      draft.steps.push({
        phase: "counter",
        subject: `counter of ${id}`,
        tables: [],
        statements: [`select setval(${reference}, ${counter.value}, ${counter.isUsed})`],
        refusal: selectRefusal(reference, String(counter.value)),
      });
    }
  }
  for (const pair of draft.pairs.values()) planOwnCounters(draft, pair);
  if (draft.input.source.isForeign) findUnsetCounters(draft);
}

/** The application's migrations have made such a sequence, and nothing tells which ids it must avoid. */
function findUnsetCounters(draft: Draft): void {
  const counted = new Set(draft.sequences.values());
  const unmatched = draft.input.target.sequences
    .filter((it) => it.owner === undefined && !counted.has(qualify(it)))
    .map((it) => ({ ...it, isUsed: typeof it.counter === "string" || it.counter.isUsed }));
  for (const { id } of findUnset(unmatched, Array.from(draft.pairs.values(), ({ to }) => to))) {
    draft.leftOut.push({ topic: "sequences", name: `counter of ${id}`, reason: UNSET_COUNTER });
  }
}

/** Returns a query for the reason why `setval` would fail. Both arguments are expressions. */
function selectRefusal(reference: string, value: string): string {
  return `select case when not has_sequence_privilege(seqrelid, 'update')
      then format('the role may not set it; run \`grant select, update on sequence %s to %I\`', seqrelid::regclass, current_user)
    when wanted not between seqmin and seqmax
      then format('%s is outside of its range; widen that with \`alter sequence %s\`', wanted, seqrelid::regclass) end as reason
    from pg_sequence, (select (${value})::numeric as wanted) given where seqrelid = to_regclass(${reference}) and wanted is not null`;
}

/** A sequence that only the target has would return the values of copied rows. */
function planOwnCounters(draft: Draft, pair: Pair): void {
  const { source, target } = draft.input;
  const counted = new Set(draft.sequences.values());
  for (const sequence of target.sequences) {
    const { owner, increment } = sequence;
    if (owner === undefined ? !source.isForeign : owner.table !== pair.to.id) continue;
    const [name = ""] = pair.names.entries().find(([, own]) =>
      owner === undefined ? isNamedAfter(sequence, pair.to, own) : own === owner.column
    ) ?? [];
    const column = columnOf(pair, name);
    const hasCounter = counted.has(qualify(sequence)) ||
      source.sequences.some((it) =>
        it.owner?.table === pair.from.id && it.owner.column === name
      );
    if (hasCounter || !/^(smallint|integer|bigint|numeric)/.test(column?.type?.text ?? "")) {
      continue;
    }
    const [extreme, reaches] = increment > 0n ? ["max", ">="] : ["min", "<="];
    const last = `${extreme}(${quoteName(column?.name ?? "")})`;
    const reference = quoteText(qualify(sequence));
    const rows = `from ${pair.sqlName} having ${last} ${reaches} ${nextOf(sequence) ?? 1n}`;
    if (owner === undefined) draft.sequences.set(qualify(sequence), qualify(sequence));
    draft.add("counter", pair, `counter of column ${column?.name}`, [
      `select setval(${reference}, ${last}::bigint) ${rows}`,
    ], { refusal: selectRefusal(reference, `select ${last} ${rows}`) });
  }
}

function nextOf({ counter, increment }: Sequence): bigint | undefined {
  return typeof counter === "string"
    ? undefined
    : counter.value + (counter.isUsed ? increment : 0n);
}

/** A counter never goes back: the application may already have used it. */
function isBehind(present: Sequence, wanted: Sequence): boolean {
  const own = nextOf(present);
  const next = nextOf(wanted) ?? 0n;
  if (own === undefined) return true;
  return wanted.cycles ? own !== next : (next - own) * wanted.increment > 0n;
}

function find(draft: Draft, sequence: Sequence, owner: Owner | undefined): Found | undefined {
  const { sequences } = draft.input.target;
  const schema = schemaOf(draft, sequence, owner);
  // Some frameworks create `table_id_seq` without an owner, and call it themselves.
  const isOfOwnTable = draft.input.source.isForeign && owner?.pair.isOwn === true;
  const present = owner &&
      sequences.find((it) =>
        (it.owner?.table === owner.pair.to.id && it.owner.column === owner.column.name) ||
        owner.column.default?.text.includes(`'${it.id.replaceAll("'", "''")}'::regclass`)
      ) ||
    sequences.find((it) =>
      it.owner === undefined && it.schema === schema &&
      (isOfOwnTable
        ? it.name.toLowerCase() === sequence.name.toLowerCase()
        : sequence.identity === undefined && it.name === sequence.name)
    );
  if (present === undefined) return undefined;
  draft.sequences.set(sequence.id, qualify(present));
  if (owner !== undefined && present.identity === "by default") planAlways(draft, sequence, owner);
  if (owner !== undefined && present.identity === undefined) planDefault(draft, sequence, owner);
  return { reference: quoteText(qualify(present)), present };
}

function create(draft: Draft, sequence: Sequence, owner: Owner | undefined): Found {
  const schema = schemaOf(draft, sequence, owner);
  const name = qualify({ schema, name: draft.takeName(schema, sequence.name) });
  const options = sequence.options === "" ? "" : ` ${sequence.options}`;
  const column = quoteName(owner?.column.name ?? "");
  draft.sequences.set(sequence.id, name);
  // Another type, such as `numeric(20,0)`, gets a default instead: its values stay, and so do its foreign keys.
  if (
    sequence.identity && owner && /^(smallint|integer|bigint)$/.test(owner.column.type?.text ?? "")
  ) {
    const alter = `alter table ${owner.pair.sqlName} alter ${column}`;
    draft.add("prepare", owner.pair, `identity ${owner.column.name}`, [
      `${alter} add generated by default as identity (sequence name ${name}${options})`,
    ]);
    planAlways(draft, sequence, owner);
  } else {
    planSchema(draft, schema);
    const type = sequence.type === undefined ? "" : ` as ${sequence.type}`;
    const owned = owner === undefined ? "" : ` owned by ${owner.pair.sqlName}.${column}`;
    const statements = [`create sequence ${name}${type}${options}${owned}`];
    draft.steps.push({
      phase: "prepare",
      subject: `sequence ${sequence.id}`,
      tables: [],
      statements,
    });
    if (owner !== undefined) planDefault(draft, sequence, owner);
  }
  return { reference: quoteText(name) };
}

/** The sink cannot update such a column. */
function planAlways(draft: Draft, { identity }: Sequence, { pair, column }: Owner): void {
  if (identity !== "always") return;
  draft.add("final", pair, `identity ${column.name}`, [
    `alter table ${pair.sqlName} alter ${quoteName(column.name)} set generated always`,
  ]);
}

/** An identity of the source that is a plain sequence in the target needs a default. */
function planDefault(draft: Draft, { id, identity }: Sequence, { pair, column }: Owner): void {
  if (identity === undefined || column.default !== undefined) return;
  const next = `nextval(${quoteText(draft.sequences.get(id) ?? "")})`;
  draft.add("final", pair, `default of column ${column.name}`, [
    `alter table ${pair.sqlName} alter ${quoteName(column.name)} set default ${next}`,
  ]);
}

/** A sequence goes where the tables of its schema have gone. */
function schemaOf({ pairs }: Draft, { schema }: Sequence, owner: Owner | undefined): string {
  const pair = owner?.pair ?? pairs.values().find(({ from }) => from.schema === schema);
  return pair?.to.schema ?? schema;
}
