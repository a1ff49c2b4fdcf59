/** Finds the existing table that an input is meant for. */
import type { ExistingTable, InputTable, TargetFacts } from "./facts.ts";
import type { Decision } from "./plan.ts";

/** Returns no table if a new one is needed. `requested` has the names of all targets of the job. */
export function chooseTable(
  { name, otherName, tables, input }: TargetFacts,
  requested: ReadonlySet<string>,
): Decision<ExistingTable | undefined> {
  const free = tables.filter((it) => it.name === name || !requested.has(it.name));
  const [own, ...sameLetters] = findSpellings(free, name);
  if (own !== undefined && sameLetters.length > 0) {
    const names = [own, ...sameLetters].map((it) => it.name).join(" and ");
    const text = `there is no table ${name}, but there are ${names}; name the one that is meant`;
    return { value: undefined, refusals: [{ text, options: [["table"]] }] };
  }
  const [other] = otherName === undefined ? [] : findSpellings(free, otherName);
  const isBetter = other && hasAllColumns(other, input) && !(own && hasAllColumns(own, input));
  if (isBetter && own !== undefined && input?.otherName?.isLikely === false) {
    const text = `table ${own.name} has the name of the file, but table ${other.name} has the ` +
      "name and the columns of its sheet; name the one that is meant";
    return { value: own, refusals: [{ text, options: [["table", other.name]] }] };
  }
  if (isBetter && input?.otherName?.isLikely !== false) {
    const text = `the rows of ${name} go to table ${other.name}, which has their columns; ` +
      "if another table is meant, name it";
    return { value: other, warnings: [{ code: "target_layout", text, options: [["table"]] }] };
  }
  if (own === undefined || own.name === name) return { value: own };
  return { value: own, notes: [{ text: `the rows of ${name} go to table ${own.name}` }] };
}

/** Returns the table with this name, or else all that differ only in their letter case. */
function findSpellings(tables: readonly ExistingTable[], name: string): ExistingTable[] {
  const exact = tables.filter((it) => it.name === name);
  if (exact.length > 0) return exact;
  return tables.filter((it) => it.name.toLowerCase() === name.toLowerCase());
}

function hasAllColumns({ columns }: ExistingTable, input: InputTable | undefined): boolean {
  const names = new Set(columns.map(({ name }) => name.toLowerCase()));
  return input?.shape.fields.every(({ name }) => names.has(name.toLowerCase())) ?? false;
}
