/** Puts the columns of a row group together as JSON, by their levels of definition and repetition. */
import type { SchemaTree } from "hyparquet";
import { type Field, type FieldType, quoteString, RecordError } from "../../../model/record/mod.ts";
import { GroupError, type Page } from "./pages.ts";
import { leafTypeOf, type ToJson } from "./values.ts";

const NO_PAGE: Page = { count: 0, definitions: [], repetitions: [], jsonAt: () => "null" };

/** A position in the pages of a column. */
export class Leaf {
  #page = NO_PAGE;
  #at = 0;
  #valueAt = 0;
  #next: Page[] = [];
  #pages: AsyncIterator<Page> | undefined;
  /** Rows that start in the loaded pages and were not read. */
  #rowStarts = 0;

  constructor(
    readonly path: readonly SchemaTree[],
    readonly toJson: ToJson,
    private readonly definedAt: number,
    private readonly isRepeated: boolean,
  ) {}

  open(pages: AsyncIterator<Page>): void {
    [this.#page, this.#at, this.#next, this.#pages, this.#rowStarts] = [NO_PAGE, 0, [], pages, 0];
  }

  /** Loads pages until they have a whole row. Returns how many they have. */
  async load(): Promise<number> {
    // The last row can continue in the next page.
    const count = () => this.#rowStarts - Number(this.isRepeated && this.#pages !== undefined);
    while (count() <= 0 && this.#pages !== undefined) {
      const { done, value: page } = await this.#pages.next();
      if (done) this.#pages = undefined;
      else {
        this.#next.push(page);
        this.#rowStarts += page.count;
        for (let i = 0; i < page.repetitions.length; i++) {
          if (page.repetitions[i]) this.#rowStarts--;
        }
      }
    }
    if (this.#at >= this.#page.count) this.#turnPage();
    return count();
  }

  onRowsRead(count: number): void {
    this.#rowStarts -= count;
  }

  get definition(): number {
    return this.#page.definitions[this.#at] ?? 0;
  }

  /** 0 at the end. */
  get repetition(): number {
    return this.#page.repetitions[this.#at] ?? 0;
  }

  skip(): void {
    if (++this.#at >= this.#page.count) this.#turnPage();
  }

  skipRow(): void {
    do {
      if (this.definition === this.definedAt) this.#valueAt++;
      this.skip();
    } while (this.isRepeated && this.repetition > 0);
  }

  /** Moves on also if it throws. */
  take(): string {
    const page = this.#page;
    if (page === NO_PAGE) throw new GroupError("its columns have different numbers of values");
    const index = this.#valueAt++;
    this.skip();
    return page.jsonAt(index);
  }

  #turnPage(): void {
    this.#page = this.#next.shift() ?? NO_PAGE;
    this.#at = this.#valueAt = 0;
  }
}

type Node = { readonly type: FieldType; readonly read: () => string };
type Levels = { readonly definition: number; readonly repetition: number };

export class RowReader {
  /** In the order of the columns of a row group. */
  readonly leaves: Leaf[] = [];
  readonly fields: readonly Field[];
  readonly read: () => string;
  /** About a value of the last row, which has `null` in its place. The caller resets it. */
  error: string | undefined;

  constructor(root: SchemaTree) {
    const { type, read } = this.#struct([root], { definition: 0, repetition: 0 });
    [this.fields, this.read] = [type.kind === "object" ? type.fields : [], read];
  }

  #field(path: readonly SchemaTree[], levels: Levels): Node {
    const { repetition_type: kind } = last(path).element;
    if (kind === "REPEATED") return this.#list(levels, (inner) => this.#value(path, inner));
    if (kind !== "OPTIONAL") return this.#value(path, levels);
    const definition = levels.definition + 1;
    const { type, read, first, skip } = this.#within(() =>
      this.#value(path, { ...levels, definition })
    );
    return { type, read: () => first.definition < definition ? skip("null") : read() };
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
    const { type, toJson } = leafTypeOf(last(path).element);
    const leaf = new Leaf(path, toJson, definition, repetition > 0);
    this.leaves.push(leaf);
    const read = () => {
      try {
        return leaf.take();
      } catch (error) {
        if (!(error instanceof RecordError)) throw error;
        this.error ??= error.message;
        return "null";
      }
    };
    return { type, read };
  }

  #struct(path: readonly SchemaTree[], levels: Levels): Node {
    const { children } = last(path);
    const nodes = children.map((child) => this.#field([...path, child], levels));
    const prefixes = children.map(({ element }, i) =>
      `${i ? "," : ""}${quoteString(element.name)}:`
    );
    const fields = children.map(({ element: { name, repetition_type } }, i): Field => {
      return { name, type: nodes[i]!.type, isNullable: repetition_type === "OPTIONAL" };
    });
    const read = () => {
      let json = "{";
      for (let i = 0; i < nodes.length; i++) json += prefixes[i]! + nodes[i]!.read();
      return `${json}}`;
    };
    return { type: { kind: "object", fields }, read };
  }

  #map(path: readonly SchemaTree[], levels: Levels): Node {
    const { read } = this.#list(levels, (inner) => {
      const [key, value] = last(path).children.map((it) => this.#field([...path, it], inner));
      const read = () => {
        const name = key!.read();
        return `${name[0] === '"' ? name : quoteString(name)}:${value?.read() ?? "null"}`;
      };
      return { type: { kind: "json" }, read };
    }, "{}");
    return { type: { kind: "json" }, read };
  }

  #list(outer: Levels, item: (levels: Levels) => Node, marks = "[]"): Node {
    const [definition, repetition] = [outer.definition + 1, outer.repetition + 1];
    const { type, read, first, skip } = this.#within(() => item({ definition, repetition }));
    return {
      type: { kind: "list", items: type },
      read() {
        if (first.definition < definition) return skip(marks);
        let json = marks[0] + read();
        while (first.repetition === repetition) json += `,${read()}`;
        return json + marks[1];
      },
    };
  }

  /** Adds the first column of the node, and a function that passes an absent value in all. */
  #within(create: () => Node): Node & { readonly first: Leaf; skip(json: string): string } {
    const start = this.leaves.length;
    const [node, leaves] = [create(), this.leaves.slice(start)];
    const skip = (json: string) => {
      for (const leaf of leaves) leaf.skip();
      return json;
    };
    return { ...node, first: leaves[0] as Leaf, skip };
  }
}

function last(path: readonly SchemaTree[]): SchemaTree {
  return path.at(-1) as SchemaTree;
}
