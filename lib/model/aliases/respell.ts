/** Applies the table of aliases to the options of one scope. */
import { isMap } from "../../base/mod.ts";
import { decode, type Options } from "./conversions.ts";
import { type Alias, ALIASES } from "./table.ts";

/** `within` is the option whose map has the alias. */
type Row = { readonly alias: Alias; readonly scope: string; readonly within: string | undefined };

const ROWS: ReadonlyMap<string, readonly Row[]> = Map.groupBy(
  ALIASES.flatMap((alias) =>
    alias.scopes.map((text): Row => {
      const [scope = "", within] = text.split(".");
      return { alias, scope, within };
    })
  ),
  ({ scope }) => scope,
);

/** The name of a step in the table of aliases. */
export function aliasScopeOf(
  { role, name }: { readonly role: string; readonly name: string },
): string {
  return `${role} ${name}`;
}

/** Returns the options in their current spelling. */
export function toCurrent<Value>(scope: string, value: Value): Value {
  return convert(ROWS.get(scope) ?? [], value, (alias, options) => {
    if (options[alias.old] === undefined || findConflict(alias, options)) return options;
    const current = alias.read(options);
    return current === undefined ? options : replace(options, [alias.old], current);
  });
}

/** Returns the options as they are stored: in the older spelling, wherever that can say the same. */
export function toStored<Value>(scope: string, value: Value): Value {
  return convert(ROWS.get(scope)?.toReversed() ?? [], value, (alias, options) => {
    const { old, names } = alias;
    const isTaken = options[old] !== undefined && !names.includes(old);
    const stored = alias.isUsed(options) && !isTaken ? alias.write(options) : undefined;
    return stored === undefined ? options : replace(options, names, { [old]: stored });
  });
}

/** Returns the paths of the stored options that an older node cannot read. */
export function findNewSpellings(scope: string, value: Options): string[] {
  return (ROWS.get(scope) ?? []).flatMap(({ alias, within }) => {
    const options = within === undefined ? value : decode(value[within]);
    if (!isMap(options) || !alias.isUsed(options)) return [];
    const name = alias.names.find((it) => options[it] !== undefined);
    return [within, name].filter(Boolean).join(".");
  });
}

/** Says why `toCurrent` has kept the option `name`. Undefined if that is not an old name. */
export function explainOldName(scope: string, name: string, options: unknown): string | undefined {
  const alias = ALIASES.find(({ old, scopes }) => old === name && scopes.includes(scope));
  if (alias === undefined || !isMap(options)) return undefined;
  const other = findConflict(alias, options);
  return other === undefined ? alias.rule : `is the older spelling of ${other}; remove ${name}`;
}

function findConflict({ names }: Alias, options: Options): string | undefined {
  return names.find((name) => options[name] !== undefined);
}

function convert<Value>(
  rows: readonly Row[],
  value: Value,
  apply: (alias: Alias, options: Options) => Options,
): Value {
  if (!isMap(value)) return value;
  return rows.reduce((options: Options, { alias, within }) => {
    if (within === undefined) return apply(alias, options);
    const inner = decode(options[within]);
    const converted = isMap(inner) ? apply(alias, inner) : inner;
    return converted === inner ? options : { ...options, [within]: converted };
  }, value) as Value;
}

/** Keeps the order of the options, since a nested map is compared by its JSON. */
function replace(options: Options, names: readonly string[], others: Options): Options {
  return Object.fromEntries(
    Object.entries(options).filter(([, value]) => value !== undefined)
      .flatMap((entry) => names.includes(entry[0]) ? Object.entries(others) : [entry]),
  );
}
