/** Types, lengths, `not null`, defaults and `on update` times. */
import type { Draft } from "./draft.ts";
import { columnOf, type Conversion, type Pair } from "./pair.ts";
import type { Column } from "../../../steps/capabilities/cutover/schema.ts";
import { fitName, isSameSql, qualify, quoteName, quoteText } from "./sql.ts";

/** One statement, so that the table is rewritten at most once. */
export function planTypes(draft: Draft, pair: Pair): void {
  const retypes: string[] = [];
  const required: Column[] = [];
  for (const column of pair.from.columns) {
    if (pair.changed.includes(column.name)) {
      draft.leaveOut(
        pair,
        { topic: "defaults", what: `type, default and not null of column ${column.name}` },
        "a transform changes it",
      );
    }
    const own = columnOf(pair, column.name);
    if (own === undefined) continue;
    if (column.isNotNull && !own.isNotNull) required.push(own);
    const conversion = pair.conversions.get(column.name);
    retypes.push(...conversion ? convertLate(own, conversion) : retypeOf(draft, pair, column, own));
  }
  const changes = [
    ...retypes,
    ...required.map(({ name }) => `alter ${quoteName(name)} set not null`),
  ];
  if (changes.length === 0) return;
  const isNull = ({ name }: Column) => `${quoteName(name)} is null`;
  // The sink writes the JSON value null as SQL null while a column allows that.
  const repairs = required.filter(({ type }) => /^jsonb?$/.test(type?.text ?? ""))
    .map((it) => `update ${pair.sqlName} set ${quoteName(it.name)} = 'null' where ${isNull(it)}`);
  const alter = `alter table ${pair.sqlName}\n  ${changes.join(",\n  ")}`;
  const lock = `lock table ${pair.sqlName}`;
  draft.add("prepare", pair, retypes.length > 0 ? "types and not null" : "not null", [
    repairs.length === 0
      ? alter
      : `do ${
        quoteText(`begin ${[lock, ...repairs, alter.replaceAll("\n  ", " ")].join("; ")}; end`)
      }`,
    ...retypes.length > 0 ? [`analyze ${pair.sqlName}`] : [],
  ]);
}

/** Converts a column that the sink has created before its conversion was declared. */
function convertLate(own: Column, { type, toTarget }: Conversion): string[] {
  if (!own.isCreated || own.type?.text === type) return [];
  const name = quoteName(own.name);
  return [`alter ${name} type ${type} using ${toTarget(name)}`];
}

function retypeOf(draft: Draft, pair: Pair, column: Column, own: Column): string[] {
  const present = own.type?.text ?? "";
  const part = {
    topic: "types",
    what: `type ${column.type?.text} of column ${column.name}`,
  } as const;
  const isRight = column.type === undefined || isSameSql(column.type.text, present) ||
    (column.type.isTranslated === true && present !== "text");
  const isCollated = column.collation === undefined || own.collation !== undefined;
  if ((isRight && isCollated) || own.generated !== undefined) return [];
  if (!own.isCreated && draft.input.source.isForeign) return [];
  // The sink has the built-in types of its own dialect, so another one is the user's choice.
  const isChosen = !isRight && !column.type?.isTranslated && column.type?.needs.length === 0;
  if (!own.isCreated || isChosen) {
    const wanted = [column.type?.text, column.collation?.text].filter(Boolean).join(" collate ");
    draft.differ(
      "column types",
      `column ${own.name} of ${pair.label}`,
      `keeps the type ${present} that you gave it; the source has ${wanted}`,
    );
    return [];
  }
  // The sink stores a composite value as JSON, which no cast converts.
  const type = isRight || column.type === undefined
    ? present
    : present === "jsonb" && column.isComposite
    ? draft.leaveOut(
      pair,
      part,
      "the column stays jsonb; create the type in the target before the mirror starts",
    )
    : draft.render(pair, part, column.type);
  if (type === undefined) {
    pair.names.delete(column.name);
    return [];
  }
  const collation = column.collation &&
    draft.render(pair, { ...part, what: `collation of column ${column.name}` }, column.collation);
  if (isRight && collation === undefined) return [];
  const name = quoteName(own.name);
  const collate = collation === undefined ? "" : ` collate ${collation}`;
  // A built-in type gets no cast, which would cut a long string off.
  const using = isRight || column.type?.needs.length === 0 ? "" : ` using ${name}::text::${type}`;
  return [`alter ${name} type ${type}${collate}${using}`];
}

export function planDefaults(draft: Draft, pair: Pair): void {
  const changes = pair.from.columns.flatMap((column) => {
    const own = columnOf(pair, column.name);
    if (column.default === undefined || own === undefined || own.default !== undefined) return [];
    if (column.hasImplicitDefault && !own.isCreated) return [];
    const isIdentity = draft.input.target.sequences.some(({ identity, owner }) =>
      identity !== undefined && owner?.table === pair.to.id && owner.column === own.name
    );
    if (isIdentity) return [];
    // The sequence of a probe would not exist yet.
    const use = column.default.text.includes("::regclass")
      ? undefined
      : { kind: "default", type: own.type?.text ?? "text" } as const;
    const part = { topic: "defaults", what: `default of column ${column.name}` } as const;
    const text = draft.render(pair, part, column.default, use, column);
    return text === undefined ? [] : `alter ${quoteName(own.name)} set default ${text}`;
  });
  if (changes.length === 0) return;
  // With a computed default, the sink cannot merge the changes of a batch.
  draft.add(
    "final",
    pair,
    "defaults",
    [`alter table ${pair.sqlName}\n  ${changes.join(",\n  ")}`],
    { isInstant: true },
  );
}

/** An update that changes nothing, or sets the column itself, keeps its value, as in the source. */
export function planUpdateTimes(draft: Draft, pair: Pair): void {
  const name = fitName(`${pair.to.name}_on_update`);
  const assignments = pair.from.columns.flatMap(({ name, onUpdate }) => {
    const part = { topic: "triggers", what: `on update of column ${name}` } as const;
    if (onUpdate === undefined || !draft.hasColumns(pair, part, [name])) return [];
    const own = quoteName(pair.names.get(name) ?? name);
    return `if new.${own} is not distinct from old.${own} then new.${own} := ${onUpdate}; end if;`;
  });
  if (assignments.length === 0 || pair.to.triggers.includes(name)) return;
  // A trigger runs before the generated columns are computed.
  const generated = pair.from.columns.filter((it) => it.generated !== undefined)
    .map((it) => ` - ${quoteText(pair.names.get(it.name) ?? it.name)}`).join("");
  const hasChanged = generated === ""
    ? "new *<> old"
    : `to_jsonb(new)${generated} <> to_jsonb(old)${generated}`;
  const body = `begin if ${hasChanged} then ${assignments.join(" ")} end if; return new; end`;
  const routine = `${qualify({ schema: pair.to.schema, name })}()`;
  draft.add(draft.triggerPhase, pair, "on update times", [
    `create or replace function ${routine} returns trigger language plpgsql as\n  ${
      quoteText(body)
    }`,
    `create trigger ${
      quoteName(name)
    } before update on ${pair.sqlName} for each row execute function ${routine}`,
  ]);
}
