/** Puts the columns of a row group together as JSON, by their levels of definition and repetition. */
import type { SchemaTree } from "hyparquet";
import { type Field, type FieldType, quoteString, RecordError } from "../../model/record/mod.ts";
import { constantOf, type JsonBytes } from "../schemas/json_bytes.ts";
import type { Column } from "./page_values.ts";
import { type ChunkPages, GroupError, type Page } from "./pages.ts";
import { usualWriterOf } from "./usual_values.ts";
import { leafTypeOf } from "./values.ts";

const COMMA = 0x2c;
const COLON = 0x3a;
const CLOSE_BRACE = 0x7d;

/** A position in the pages of a column. */
export class Leaf {
  #page: Page | undefined;
  #at = 0;
  #valueAt = 0;
  #next: Page[] = [];
  #pages: ChunkPages | undefined;
  /** Rows that start in the decoded pages and were not read. */
  #rowStarts = 0;

  constructor(readonly column: Column) {}

  open(pages: ChunkPages): void {
    this.#page = undefined;
    this.#next = [];
    this.#pages = pages;
    this.#rowStarts = 0;
  }

  /** The whole rows in the decoded pages. The last row can continue in the next page. */
  get rowCount(): number {
    return this.#rowStarts - Number(this.column.repetition > 0 && this.#pages !== undefined);
  }

  /** Decodes pages until they have a whole row, or end. False if it needs `fetch` first. */
  decode(): boolean {
    while (this.rowCount <= 0 && this.#pages !== undefined) {
      const page = this.#pages.next();
      if (page !== undefined) {
        this.#next.push(page);
        this.#rowStarts += page.count;
        for (let i = 0; i < page.repetitions.length; i++) {
          if (page.repetitions[i]) this.#rowStarts--;
        }
      } else if (this.#pages.isAtEnd) this.#pages = undefined;
      else return false;
    }
    if (this.#page === undefined) this.#turnPage();
    return true;
  }

  async fetch(): Promise<void> {
    await this.#pages?.fetch();
  }

  onRowsRead(count: number): void {
    this.#rowStarts -= count;
  }

  get definition(): number {
    return this.#page?.definitions[this.#at] ?? 0;
  }

  /** 0 at the end. */
  get repetition(): number {
    return this.#page?.repetitions[this.#at] ?? 0;
  }

  skip(): void {
    if (++this.#at >= (this.#page?.count ?? 0)) this.#turnPage();
  }

  skipRow(): void {
    do {
      if (this.definition === this.column.definition) this.#valueAt++;
      this.skip();
    } while (this.column.repetition > 0 && this.repetition > 0);
  }

  /** Moves on also if it throws. */
  write(output: JsonBytes): void {
    const page = this.#page;
    if (page === undefined) throw new GroupError("its columns have different numbers of values");
    const index = this.#valueAt++;
    this.skip();
    const { values, indexes } = page;
    values.write(indexes === undefined ? index : indexes[index] ?? Infinity, output);
  }

  #turnPage(): void {
    this.#page = this.#next.shift();
    this.#at = this.#valueAt = 0;
  }
}

/** `write` adds the next value to the output. */
type Node = { readonly type: FieldType; readonly write: () => void };
type Levels = { readonly definition: number; readonly repetition: number };

export class RowReader {
  /** In the order of the columns of a row group. */
  readonly leaves: Leaf[] = [];
  readonly fields: readonly Field[];
  /** Adds the next row to the output. */
  readonly write: () => void;
  /** About a value of the last row, which has `null` in its place. The caller resets it. */
  error: string | undefined;

  constructor(root: SchemaTree, readonly output: JsonBytes) {
    const { type, write } = this.#struct([root], { definition: 0, repetition: 0 });
    this.fields = type.kind === "object" ? type.fields : [];
    this.write = write;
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
    const leaf = new Leaf({ element, toJson, writeUsual, isString, definition, repetition });
    this.leaves.push(leaf);
    const { output } = this;
    const write = (): void => {
      try {
        leaf.write(output);
      } catch (error) {
        if (!(error instanceof RecordError)) throw error;
        this.error ??= error.message;
        output.text("null");
      }
    };
    return { type, write };
  }

  #struct(path: readonly SchemaTree[], levels: Levels): Node {
    const { children } = last(path);
    const { output } = this;
    const nodes = children.map((child) => this.#field([...path, child], levels));
    const prefixes = children.map(({ element }, i) =>
      constantOf(`${i ? "," : "{"}${quoteString(element.name)}:`)
    );
    const fields = children.map(({ element: { name, repetition_type } }, i): Field => {
      return { name, type: nodes[i]!.type, isNullable: repetition_type === "OPTIONAL" };
    });
    const write = (): void => {
      for (let i = 0; i < nodes.length; i++) {
        output.constant(prefixes[i]!);
        nodes[i]!.write();
      }
      output.byte(CLOSE_BRACE);
    };
    return { type: { kind: "object", fields }, write };
  }

  #map(path: readonly SchemaTree[], levels: Levels): Node {
    const { output } = this;
    const { write } = this.#list(levels, (inner) => {
      const [key, value] = last(path).children.map((it) => this.#field([...path, it], inner));
      const write = (): void => {
        const start = output.length;
        key!.write();
        if (!output.isStringAt(start)) output.text(quoteString(output.takeFrom(start)));
        output.byte(COLON);
        if (value === undefined) output.text("null");
        else value.write();
      };
      return { type: { kind: "json" }, write };
    }, "{}");
    return { type: { kind: "json" }, write };
  }

  #list(outer: Levels, item: (levels: Levels) => Node, marks = "[]"): Node {
    const { output } = this;
    const definition = outer.definition + 1;
    const repetition = outer.repetition + 1;
    const { type, write, first, skip } = this.#within(() => item({ definition, repetition }));
    return {
      type: { kind: "list", items: type },
      write() {
        if (first.definition < definition) return skip(marks);
        output.byte(marks.charCodeAt(0));
        write();
        while (first.repetition === repetition) {
          output.byte(COMMA);
          write();
        }
        output.byte(marks.charCodeAt(1));
      },
    };
  }

  /** Adds the first column of the node, and a function that passes an absent value in all. */
  #within(create: () => Node): Node & { readonly first: Leaf; skip(json: string): void } {
    const start = this.leaves.length;
    const node = create();
    const leaves = this.leaves.slice(start);
    const skip = (json: string): void => {
      for (const leaf of leaves) leaf.skip();
      this.output.text(json);
    };
    return { ...node, first: leaves[0] as Leaf, skip };
  }
}

function last(path: readonly SchemaTree[]): SchemaTree {
  return path.at(-1) as SchemaTree;
}
