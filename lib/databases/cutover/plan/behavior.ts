/** Where equal rows behave differently in the target. */
import type { Draft } from "./draft.ts";
import { columnOf, type Pair } from "./pair.ts";
import type { Column, Zone } from "../../../steps/capabilities/cutover/schema.ts";
import { quoteName, quoteText } from "./sql.ts";

export function compareSettings(draft: Draft): void {
  const { source, target } = draft.input;
  if (!isSameZone(source.zone, target.zone)) {
    const setting = quoteText(source.zone.setting ?? "AREA/CITY");
    draft.differ(
      "time zones",
      "the time zone",
      `is ${source.zone.name} in the source, and ${target.zone.name} in the target, so new local times differ; ` +
        `run \`alter database ${quoteName(target.database)} set timezone = ${setting}\``,
    );
  }
  if (source.collation !== undefined && source.collation !== target.collation) {
    const reason = `sorts strings by ${source.collation}, the target by ${target.collation}`;
    draft.differ("collations", "the source", reason);
  }
}

function isSameZone(a: Zone, b: Zone): boolean {
  return a.offsetsS.join() === b.offsetsS.join();
}

/** Names what the types and names of another dialect lose in the copy. */
export function compareColumnTraits(draft: Draft, pair: Pair): void {
  const { source, target } = draft.input;
  const { from, to, label } = pair;
  const report = (
    topic: Parameters<Draft["differ"]>[0],
    applies: (column: Column, own: Column) => boolean | undefined,
    reason: (names: string) => string,
  ) => {
    const names = from.columns.flatMap((column) => {
      const own = columnOf(pair, column.name);
      return own !== undefined && applies(column, own) ? own.name : [];
    });
    if (names.length > 0) draft.differ(topic, label, reason(names.join(", ")));
  };
  report(
    "booleans",
    ({ trait }, own) => trait === "flag" && own.isCreated && own.type?.text === "smallint",
    (names) =>
      `has smallint for tinyint(1) in ${names}, which refuses true and false; ` +
      'for booleans, give the sink `convert: { "tinyint(1)": boolean }`',
  );
  report(
    "JSON columns",
    ({ trait }, own) => trait === "json text" && own.isCreated && own.type?.text === "jsonb",
    (names) => `has jsonb for JSON text in ${names}, which sorts keys and drops duplicate ones`,
  );
  report(
    "invisible columns",
    ({ isInvisible }) => isInvisible,
    (names) =>
      `shows ${names}, which the source hides from \`select *\` and from an insert without a list of columns`,
  );
  report(
    "time zones",
    ({ name, trait }, own) =>
      trait === "local time" && !pair.conversions.has(name) &&
      /^timestamp.* with time zone$/.test(own.type?.text ?? "") &&
      !isSameZone(source.zone, target.sinkZone),
    (names) =>
      `takes the datetime values of ${names} for ${target.sinkZone.name}, but the source is in ${source.zone.name}; ` +
      `if they are local times, set TimeZone in the sink's url, then run ${draft.rereadOf(pair)}`,
  );
  const created = [...pair.isOwn ? [] : [to], ...to.columns.filter((it) => it.isCreated)];
  const mixed = created.flatMap(({ name }) => /[A-Z]/.test(name) ? quoteName(name) : []);
  if (mixed.length > 0) {
    draft.differ("names in mixed case", label, `has names that need quotes: ${mixed.join(", ")}`);
  }
}
