/** The option `fileColumn`: a column with the name of the file, which is typed and planned as any other. */
import { Layout, membersOf, quoteString, RecordError } from "../../model/record/mod.ts";
import { FileError, quote } from "../file_text.ts";
import { STRING } from "./column_survey.ts";
import { type Pass, reshapeObjects, type Reshaping } from "./reshaped_objects.ts";
import type { Cell, Header, PlainColumn, RowTyping, Typing } from "./typing.ts";

export function addFileColumn(typing: Typing, column: string, file: string, pass: Pass): Typing {
  return {
    ...reshapeObjects(typing, extendObjects(column, file), pass),
    rows: (header) => extendRows(typing, header, column, file),
  };
}

function extendObjects(column: string, file: string): Reshaping {
  const member = `${quoteString(column)}:${quoteString(file)}`;
  const convert = (json: string): string => {
    const members = membersOf(json);
    if (members === undefined) {
      throw new RecordError(`is not a JSON object, so it cannot get the column ${quote(column)}`);
    }
    refuseClash(members.map(({ key }) => key), column);
    return `{${[...members.map(({ text }) => text), member].join()}}`;
  };
  return (shape) => {
    if (shape === undefined) return { shape, convert };
    refuseClash(shape.fields.map(({ name }) => name), column);
    const added = { name: column, type: STRING, isNullable: true };
    return { shape: { ...shape, fields: [...shape.fields, added] }, convert };
  };
}

/** The column follows those with a name. The format still sees only the columns of the file. */
function extendRows(typing: Typing, header: Header, column: string, file: string): RowTyping {
  const { names, namedCount: index } = header;
  refuseClash(names, column);
  const extended = names.toSpliced(index, 0, column);
  const rows = typing.rows({ ...header, names: extended, namedCount: index + 1 });
  const cell: Cell = { kind: "text", text: file };
  const toJson: RowTyping["toJson"] = (cells) => {
    const padding = new Array<Cell>(Math.max(0, index - cells.length)).fill(null);
    return rows.toJson([...cells, ...padding].toSpliced(index, 0, cell));
  };
  // A row without other values gives the first pass the name, and the second one its JSON.
  const member = membersOf(toJson([]) ?? "{}")?.[index];
  const json = member?.text.slice(member.valueAt) ?? "null";
  let all: readonly PlainColumn[] | undefined;
  let own: readonly PlainColumn[] = [];
  return {
    label: rows.label,
    layout: new Layout(rows.layout.names.toSpliced(index, 1)),
    added: { layout: rows.layout, index, json },
    plainColumns() {
      const columns = rows.plainColumns();
      if (columns !== all) own = (all = columns).toSpliced(index, 1);
      return own;
    },
    toJson,
  };
}

/** A database takes names in another letter case for the same column. */
function refuseClash(names: readonly string[], column: string): void {
  const folded = column.toLowerCase();
  const same = names.find((name) => name.toLowerCase() === folded);
  if (same === undefined) return;
  throw new FileError({
    text: `has a column ${quote(same)} already; give fileColumn another name`,
    options: [["fileColumn"]],
  });
}
