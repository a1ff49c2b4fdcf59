/** Generated columns. */
import type { Draft } from "./draft.ts";
import { namesakeOf, type Pair } from "./pair.ts";
import type { Column, Sql } from "../../../steps/capabilities/cutover/schema.ts";
import { quoteName, shellQuote } from "./sql.ts";

export function planGenerated(draft: Draft, pair: Pair): void {
  const done = new Set<string>();
  for (const column of pair.from.columns) {
    const { name, generated } = column;
    if (generated === undefined || pair.changed.includes(name)) continue;
    const own = namesakeOf(pair, name);
    if (own?.generated === undefined && !addColumn(draft, pair, column, generated, done)) continue;
    done.add(name);
    pair.names.set(name, own?.name ?? name);
    if (!generated.isTranslated) continue;
    const quoted = quoteName(own?.name ?? name);
    const removal = pair.filled.has(own?.name ?? name)
      ? `\`alter table ${pair.sqlName} alter ${quoted} drop expression\` and \`verify ${draft.input.pipelineId} --repair\``
      : `\`alter table ${pair.sqlName} drop ${quoted}\``;
    draft.computed.push({
      table: pair.from.id,
      column: name,
      remedy: `give column ${name} an expression of your own in the target, or run ${removal}, ` +
        `and pass ${acceptOf(pair, name)}`,
    });
  }
}

/** Returns false if the column is left out. `done`: the columns before it that the target generates. */
function addColumn(
  draft: Draft,
  pair: Pair,
  column: Column,
  generated: Sql,
  done: ReadonlySet<string>,
): boolean {
  const { name } = column;
  const own = namesakeOf(pair, name);
  const part = { topic: "expressions", what: `expression of column ${name}` } as const;
  const nested = generated.columns.find((it) => done.has(it));
  const obstacle = own !== undefined && (!own.isCreated || isInKey(pair, own.name))
    ? own.isCreated
      ? "the column is part of the key"
      : "your column is an ordinary one; make it a generated column"
    : nested !== undefined
    ? `it uses the generated column ${nested}`
    // A wildcard accepts what is missing anyway, and must not remove a column that works.
    : draft.input.accepted.includes(nameOf(pair, name))
    ? "it is accepted by its name"
    : undefined;
  if (obstacle !== undefined) return draft.leaveOut(pair, part, obstacle) ?? false;
  const keepsType = own !== undefined &&
    (own.type?.text !== "text" || column.type === undefined || pair.conversions.has(name));
  const type = keepsType ? own.type?.text : column.type && draft.render(pair, part, column.type);
  if (type === undefined) return false;
  const text = draft.render(pair, part, generated, { kind: "generated", type }, column);
  if (text === undefined) return false;
  const collation = column.collation && draft.render(pair, part, column.collation);
  const quoted = quoteName(own?.name ?? name);
  const definition = [
    `${quoted} ${type}`,
    collation && `collate ${collation}`,
    `generated always as (${text}) stored`,
    column.isNotNull && "not null",
  ].filter(Boolean).join(" ");
  draft.add("prepare", pair, `generated column ${own?.name ?? name}`, [
    `alter table ${pair.sqlName} ${own === undefined ? "" : `drop ${quoted}, `}add ${definition}`,
  ], {
    violations: own &&
      `select * from ${pair.sqlName} where ${quoted}::text is distinct from (${text})::${type}::text`,
    remedy: generated.isTranslated
      ? `create the column with an expression of your own, or pass ${acceptOf(pair, name)}`
      : undefined,
  });
  return true;
}

function nameOf({ from }: Pair, column: string): string {
  return `expression of column ${column} of table ${from.id}`;
}

function acceptOf(pair: Pair, column: string): string {
  return `\`--accept ${shellQuote(nameOf(pair, column))}\``;
}

function isInKey({ to }: Pair, name: string): boolean {
  return to.indexes.some(({ constraint, key }) =>
    constraint === "primary key" && key?.includes(name)
  );
}
