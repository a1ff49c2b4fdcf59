/** Applies the tables of aliases and shorthands to the options of one scope. */
import { isMap } from "../../base/mod.ts";
import { decode, type Options } from "./conversions.ts";
import { type Alias, ALIASES, type Scoped, SHORTHANDS } from "./table.ts";

/** `within` is the option whose map the entry is about. */
type Row<Entry> = { readonly entry: Entry; readonly scope: string; readonly within?: string };

/** An option of a step in a spelling that manifests no longer have, and the option to use. */
type OldName = { readonly path: readonly string[]; readonly name: string };

const ALIAS_ROWS = groupByScope(ALIASES);
const SHORTHAND_ROWS = groupByScope(SHORTHANDS);

/** The name of a step in the table of aliases. */
export function aliasScopeOf(
  { role, name }: { readonly role: string; readonly name: string },
): string {
  return `${role} ${name}`;
}

/** Returns the options in their current spelling. */
export function toCurrent<Value>(scope: string, value: Value): Value {
  return convert(ALIAS_ROWS.get(scope), value, (alias, options) => {
    if (options[alias.old] === undefined || findConflict(alias, options)) return options;
    const current = alias.read(options);
    return current === undefined ? options : replace(options, alias.old, current);
  });
}

/** Returns the options as they are stored: without shorthands. */
export function toStored<Value>(scope: string, value: Value): Value {
  return convert(SHORTHAND_ROWS.get(scope), value, ({ name, toStored }, options) => {
    const stored = options[name] === undefined ? undefined : toStored(options[name]);
    return stored === options[name] ? options : { ...options, [name]: stored };
  });
}

export function findOldNames(scope: string, value: Options): OldName[] {
  return (ALIAS_ROWS.get(scope) ?? []).flatMap(({ entry, within }) => {
    const options = within === undefined ? value : decode(value[within]);
    if (!isMap(options) || options[entry.old] === undefined) return [];
    const isAlsoCurrent = ALIAS_ROWS.get(scope)?.some((it) => it.entry.names.includes(entry.old));
    if (isAlsoCurrent && entry.read(options) === undefined) return [];
    return { path: [within ?? [], entry.old].flat(), name: entry.names.join(", ") };
  });
}

/** Says why `toCurrent` has kept the option `name`. Undefined if that is not an old name. */
export function explainOldName(scope: string, name: string, options: unknown): string | undefined {
  const alias = ALIASES.find(({ old, scopes }) => old === name && scopes.includes(scope));
  if (alias === undefined || !isMap(options)) return undefined;
  const other = findConflict(alias, options);
  return other === undefined ? alias.rule : `means the same as ${other}; remove ${name}`;
}

function findConflict({ names }: Alias, options: Options): string | undefined {
  return names.find((name) => options[name] !== undefined);
}

function groupByScope<Entry extends Scoped>(
  entries: readonly Entry[],
): ReadonlyMap<string, readonly Row<Entry>[]> {
  const rows = entries.flatMap((entry) =>
    entry.scopes.map((text): Row<Entry> => {
      const [scope = "", within] = text.split(".");
      return { entry, scope, ...within && { within } };
    })
  );
  return Map.groupBy(rows, ({ scope }) => scope);
}

function convert<Entry, Value>(
  rows: readonly Row<Entry>[] | undefined,
  value: Value,
  apply: (entry: Entry, options: Options) => Options,
): Value {
  if (rows === undefined || !isMap(value)) return value;
  return rows.reduce((options: Options, { entry, within }) => {
    if (within === undefined) return apply(entry, options);
    const inner = decode(options[within]);
    const converted = isMap(inner) ? apply(entry, inner) : inner;
    return converted === inner ? options : { ...options, [within]: converted };
  }, value) as Value;
}

/** Keeps the order of the options, since a nested map is compared by its JSON. */
function replace(options: Options, name: string, others: Options): Options {
  return Object.fromEntries(
    Object.entries(options).filter(([, value]) => value !== undefined)
      .flatMap((entry) => entry[0] === name ? Object.entries(others) : [entry]),
  );
}
