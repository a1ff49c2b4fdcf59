import { appendItem, removeItem, replaceItem } from "./items.ts";
import { LayoutBudget } from "./layout_budget.ts";
import { quoteString } from "./scan.ts";

/** An index of the names costs about as much as so many searches. */
const MAX_SEARCHES = 16;
/** Estimates of the memory of a shared layout, with its index and separators. */
const LAYOUT_BYTES = 512;
const FIELD_BYTES = 96;

/** The path `rest` continues in the value at `index`. */
export type Branch = { readonly index: number; readonly rest: string };

/** The results that a shared layout remembers. */
class Derived {
  readonly removals: Layout[] = [];
  readonly renamings: Map<string, Layout>[] = [];
  additions: Map<string, Layout> | undefined;
  nestings: Map<string, Layout> | undefined;
  branches: Map<string, readonly Branch[]> | undefined;
  separators: readonly string[] | undefined;

  constructor(readonly budget: LayoutBudget) {}
}

/**
 * The names of an object in their order; immutable. A shared layout has distinct names, and derives each changed form once.
 * Any other layout belongs to one record, and can repeat a name.
 */
export class Layout {
  /** The length of a compact object without its values. */
  readonly punctuationChars: number;
  readonly #derived: Derived | undefined;
  #indexes: Map<string, number> | undefined;
  #searchCount = 0;

  /** `prefixes`: each name as it is written, up to its value. A shared layout is charged to `budget`. */
  constructor(
    readonly names: readonly string[],
    readonly prefixes: readonly string[] = names.map(toPrefix),
    budget: LayoutBudget | "unshared" = new LayoutBudget(),
  ) {
    let chars = Math.max(2, prefixes.length + 1);
    for (let i = 0; i < prefixes.length; i++) chars += (prefixes[i] as string).length;
    this.punctuationChars = chars;
    if (budget === "unshared") return;
    budget.charge(LAYOUT_BYTES + FIELD_BYTES * names.length + 4 * chars);
    this.#derived = new Derived(budget);
  }

  get isShared(): boolean {
    return this.#derived !== undefined;
  }

  /** Returns the text between the previous value, or the opening brace, and this value. */
  separatorAt(index: number): string {
    const derived = this.#derived;
    if (derived === undefined) return toSeparator(this.prefixes[index] as string, index);
    return (derived.separators ??= this.prefixes.map(toSeparator))[index] as string;
  }

  /** Returns the last field with this name. */
  indexOf(name: string): number | undefined {
    if (this.#indexes !== undefined) return this.#indexes.get(name);
    if (++this.#searchCount === MAX_SEARCHES) this.#indexes = indexNames(this.names);
    const index = this.names.lastIndexOf(name);
    return index < 0 ? undefined : index;
  }

  /** Whether an earlier field has the name of this one. */
  isRepeat(index: number): boolean {
    return !this.isShared && this.names.indexOf(this.names[index] as string) < index;
  }

  /** Returns the fields that `path` leads into. A name can contain dots, so there can be several. */
  findBranches(path: string): readonly Branch[] {
    const derived = this.#derived;
    const known = derived?.branches?.get(path);
    if (known !== undefined) return known;
    const branches: Branch[] = [];
    for (let index = 0; index < this.names.length; index++) {
      const name = this.names[index] as string;
      if (name.length >= path.length || path[name.length] !== ".") continue;
      if (path.startsWith(name)) branches.push({ index, rest: path.slice(name.length + 1) });
    }
    if (derived?.budget.admit()) {
      derived.budget.charge(LAYOUT_BYTES);
      (derived.branches ??= new Map()).set(path, branches);
    }
    return branches;
  }

  without(index: number): Layout {
    const derived = this.#derived;
    const known = derived?.removals[index];
    if (known !== undefined) return known;
    const layout = this.#derive(removeItem(this.names, index), removeItem(this.prefixes, index));
    if (derived && layout.isShared) derived.removals[index] = layout;
    return layout;
  }

  /** No field may have `name` yet. */
  renamed(index: number, name: string): Layout {
    const derived = this.#derived;
    const known = derived?.renamings[index]?.get(name);
    if (known !== undefined) return known;
    const layout = this.#derive(
      replaceItem(this.names, index, name),
      replaceItem(this.prefixes, index, toPrefix(name)),
    );
    if (derived && layout.isShared) (derived.renamings[index] ??= new Map()).set(name, layout);
    return layout;
  }

  /** Adds a last field. No field may have `name` yet. */
  with(name: string): Layout {
    const derived = this.#derived;
    const known = derived?.additions?.get(name);
    if (known !== undefined) return known;
    const layout = this.#derive(
      appendItem(this.names, name),
      appendItem(this.prefixes, toPrefix(name)),
    );
    if (derived && layout.isShared) (derived.additions ??= new Map()).set(name, layout);
    return layout;
  }

  /** Puts `start` before each name. */
  nestedIn(start: string): Layout {
    const derived = this.#derived;
    const known = derived?.nestings?.get(start);
    if (known !== undefined) return known;
    const names = this.names.map((name) => start + name);
    const layout = this.#derive(names, names.map(toPrefix));
    if (derived && layout.isShared) (derived.nestings ??= new Map()).set(start, layout);
    return layout;
  }

  #derive(names: readonly string[], prefixes: readonly string[]): Layout {
    const budget = this.#derived?.budget;
    return new Layout(names, prefixes, budget?.admit() ? budget : "unshared");
  }
}

export function toPrefix(name: string): string {
  return `${quoteString(name)}:`;
}

function toSeparator(prefix: string, index: number): string {
  return index === 0 ? prefix : `,${prefix}`;
}

function indexNames(names: readonly string[]): Map<string, number> {
  const indexes = new Map<string, number>();
  for (let i = 0; i < names.length; i++) indexes.set(names[i] as string, i);
  return indexes;
}
