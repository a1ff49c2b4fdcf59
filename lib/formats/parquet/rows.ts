/** Puts the columns of a row group together as cells. A nested field becomes JSON, by its levels of definition and repetition. */
import type { SchemaTree } from "hyparquet";
import {
  addCellAsJson,
  ByteOutput,
  CellRows,
  type Field,
  type FieldType,
  JSON_CELL,
  NULL_CELL,
  quoteString,
  RecordError,
} from "../../model/record/mod.ts";
import { ColumnCursor } from "./column_cursor.ts";
import { ONE_COLUMN } from "./page_cells.ts";
import { usualWriterOf } from "./usual_values.ts";
import { leafTypeOf } from "./values.ts";

const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const CLOSE_BRACE = 0x7d;

type Node = {
  readonly type: FieldType;
  /** Adds the next value to `rows` as JSON, without ending a cell. */
  readonly write: () => void;
};
type Levels = { readonly definition: number; readonly repetition: number };

/** A top-level field. */
type FieldReader = {
  /** The field is null below this level of its first column. */
  readonly definition: number;
  readonly first: ColumnCursor;
  readonly leaves: readonly ColumnCursor[];
  /** Undefined for a scalar. */
  readonly writeNested: Node["write"] | undefined;
};

const TOP: Levels = { definition: 0, repetition: 0 };

export class RowReader {
  /** In the order of the columns of a row group. */
  readonly leaves: ColumnCursor[] = [];
  readonly fields: readonly Field[];
  /** The rows that were read. The caller removes them. */
  readonly rows: CellRows = new CellRows();
  readonly #readers: FieldReader[] = [];
  /** Holds one scalar of a nested field. */
  readonly #scalar = new CellRows();
  #error: string | undefined;

  constructor(root: SchemaTree) {
    this.fields = root.children.map((child) => fieldOf(child, this.#addReader([root, child])));
    this.rows.admit({ names: this.fields.map(({ name }) => name), shape: undefined });
    this.#scalar.admit(ONE_COLUMN);
  }

  /** Returns the error of a value, which has null in its place. Throws GroupError. */
  addRow(): string | undefined {
    const { rows } = this;
    const readers = this.#readers;
    this.#error = undefined;
    rows.startRow();
    for (let i = 0; i < readers.length; i++) {
      const { definition, first, leaves, writeNested } = readers[i] as FieldReader;
      if (first.definition < definition) {
        for (const leaf of leaves) leaf.skip();
        rows.endCell(NULL_CELL, rows.size);
      } else if (writeNested === undefined) this.#addScalar(first, rows);
      else {
        writeNested();
        rows.endCell(JSON_CELL, rows.size);
      }
    }
    return this.#error;
  }

  #addScalar(leaf: ColumnCursor, rows: CellRows): void {
    try {
      leaf.addCell(rows);
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      this.#error ??= error.message;
      rows.endCell(NULL_CELL, rows.size);
    }
  }

  #addReader(path: readonly SchemaTree[]): FieldType {
    const { element: { repetition_type: kind }, children } = last(path);
    const { type, write, first, leaves } = this.#within(() => this.#field(path, TOP));
    const isScalar = children.length === 0 && kind !== "REPEATED";
    this.#readers.push({
      definition: kind === "OPTIONAL" ? 1 : 0,
      first,
      leaves,
      writeNested: isScalar ? undefined : write,
    });
    return type;
  }

  #field(path: readonly SchemaTree[], levels: Levels): Node {
    const { repetition_type: kind } = last(path).element;
    if (kind === "REPEATED") return this.#list(levels, (inner) => this.#value(path, inner));
    if (kind !== "OPTIONAL") return this.#value(path, levels);
    const definition = levels.definition + 1;
    const { type, write, first, skip } = this.#within(() =>
      this.#value(path, { ...levels, definition })
    );
    return { type, write: () => first.definition < definition ? skip("null") : write() };
  }

  #value(path: readonly SchemaTree[], levels: Levels): Node {
    const { element, children } = last(path);
    const [child] = children;
    if (child === undefined) return this.#leaf(path, levels);
    const name = element.logical_type?.type ?? element.converted_type;
    const isWrapper = children.length === 1 && child.element.repetition_type === "REPEATED";
    const inner = [...path, child];
    if (isWrapper && name === "LIST") {
      // Older writers have no group around an item.
      const isItem = child.children.length !== 1 ||
        child.children[0]?.element.repetition_type === "REPEATED" ||
        ["array", `${element.name}_tuple`].includes(child.element.name);
      return this.#list(
        levels,
        (it) => isItem ? this.#value(inner, it) : this.#field([...inner, child.children[0]!], it),
      );
    }
    const isMap = isWrapper && name?.startsWith("MAP") && [1, 2].includes(child.children.length);
    return isMap ? this.#map(inner, levels) : this.#struct(path, levels);
  }

  #leaf(path: readonly SchemaTree[], { definition, repetition }: Levels): Node {
    const { element } = last(path);
    const { type, toJson, isString = false } = leafTypeOf(element);
    const writeUsual = usualWriterOf(element, type);
    const leaf = new ColumnCursor({
      element,
      toJson,
      writeUsual,
      isString,
      definition,
      repetition,
    });
    this.leaves.push(leaf);
    const write = (): void => {
      const scalar = this.#scalar;
      scalar.truncate(0);
      scalar.startRow();
      this.#addScalar(leaf, scalar);
      addCellAsJson(scalar, 0, this.rows);
    };
    return { type, write };
  }

  #struct(path: readonly SchemaTree[], levels: Levels): Node {
    const { children } = last(path);
    const { rows } = this;
    const nodes = children.map((child) => this.#field([...path, child], levels));
    const prefixes = children.map(({ element }, i) => {
      const prefix = new ByteOutput();
      prefix.addText(`${i ? "," : "{"}${quoteString(element.name)}:`);
      return prefix;
    });
    const fields = children.map((child, i) => fieldOf(child, nodes[i]!.type));
    const write = (): void => {
      for (let i = 0; i < nodes.length; i++) {
        const prefix = prefixes[i] as ByteOutput;
        rows.addRange(prefix, 0, prefix.size);
        nodes[i]!.write();
      }
      rows.addByte(CLOSE_BRACE);
    };
    return { type: { kind: "object", fields }, write };
  }

  #map(path: readonly SchemaTree[], levels: Levels): Node {
    const { rows } = this;
    const { write } = this.#list(levels, (inner) => {
      const [key, value] = last(path).children.map((it) => this.#field([...path, it], inner));
      const write = (): void => {
        const start = rows.size;
        key!.write();
        if (rows.bytes[start] !== QUOTE) quoteFrom(rows, start);
        rows.addByte(COLON);
        if (value === undefined) rows.addText("null");
        else value.write();
      };
      return { type: { kind: "json" }, write };
    }, "{}");
    return { type: { kind: "json" }, write };
  }

  #list(outer: Levels, item: (levels: Levels) => Node, marks = "[]"): Node {
    const { rows } = this;
    const definition = outer.definition + 1;
    const repetition = outer.repetition + 1;
    const { type, write, first, skip } = this.#within(() => item({ definition, repetition }));
    return {
      type: { kind: "list", items: type },
      write() {
        if (first.definition < definition) return skip(marks);
        rows.addByte(marks.charCodeAt(0));
        write();
        while (first.repetition === repetition) {
          rows.addByte(COMMA);
          write();
        }
        rows.addByte(marks.charCodeAt(1));
      },
    };
  }

  /** Adds the columns of the node, and a function that passes an absent value in all. */
  #within(
    create: () => Node,
  ): Node & Pick<FieldReader, "first" | "leaves"> & { skip(json: string): void } {
    const start = this.leaves.length;
    const node = create();
    const leaves = this.leaves.slice(start);
    const skip = (json: string): void => {
      for (const leaf of leaves) leaf.skip();
      this.rows.addText(json);
    };
    return { ...node, first: leaves[0] as ColumnCursor, leaves, skip };
  }
}

function fieldOf({ element: { name, repetition_type: kind } }: SchemaTree, type: FieldType): Field {
  return { name, type, isNullable: kind === "OPTIONAL" };
}

/** Replaces the JSON at the end of `output` by a string with its text. */
function quoteFrom(output: ByteOutput, start: number): void {
  const json = output.written.toString("utf8", start);
  output.size = start;
  output.addText(quoteString(json));
}

function last(path: readonly SchemaTree[]): SchemaTree {
  return path.at(-1) as SchemaTree;
}
