/** Gives objects with the same names one layout. The tree is a cache of the process, and changes no result. */
import { KIB } from "../../../base/mod.ts";
import { Layout, toPrefix } from "./layout.ts";
import { LayoutBudget } from "./layout_budget.ts";

/** Longer names in all make a layout too large a part of the budget. */
const MAX_SHARED_CHARS = 16 * KIB;
const NODE_BYTES = 192;

/** A field that follows the fields of its ancestors. */
export class NameNode {
  /** The child that was found last. */
  likely: NameNode | undefined;
  /** The layout of an object that ends with this field. */
  layout: Layout | undefined;
  /** Undefined while `likely` is the only child. */
  #children: Map<string, NameNode> | undefined;

  constructor(
    readonly parent: NameNode | undefined,
    readonly name: string,
    readonly prefix: string,
  ) {}

  findChild(prefix: string): NameNode | undefined {
    if (this.likely?.prefix === prefix) return this.likely;
    const child = this.#children?.get(prefix);
    if (child !== undefined) this.likely = child;
    return child;
  }

  addChild(name: string, prefix: string): NameNode {
    const child = new NameNode(this, detach(name), detach(prefix));
    const { likely } = this;
    if (likely !== undefined) {
      this.#children ??= new Map([[likely.prefix, likely]]);
      this.#children.set(child.prefix, child);
    }
    return this.likely = child;
  }
}

export type Names = { readonly names: string[]; readonly prefixes: string[] };

/** Returns the fields from the root to `last`. */
export function listNames(last: NameNode): Names {
  const names: string[] = [];
  const prefixes: string[] = [];
  for (let node = last; node.parent !== undefined; node = node.parent) {
    names.push(node.name);
    prefixes.push(node.prefix);
  }
  return { names: names.reverse(), prefixes: prefixes.reverse() };
}

let root = new NameNode(undefined, "", "");
let budget = new LayoutBudget();

/** A full tree is replaced, which makes room for the layouts that are still in use. */
export function getRoot(): NameNode {
  if (budget.isExhausted) {
    root = new NameNode(undefined, "", "");
    budget = new LayoutBudget();
  }
  return root;
}

/** Returns a layout with these names, shared if possible. */
export function findLayout(
  names: readonly string[],
  prefixes: readonly string[] = names.map(toPrefix),
): Layout {
  let node: NameNode | undefined = getRoot();
  for (let i = 0; i < prefixes.length && node !== undefined; i++) {
    node = node.findChild(prefixes[i] as string);
  }
  return node?.layout ?? addLayout(names, prefixes);
}

/** Returns a layout for names that the tree lacks, and adds it if the budget allows. */
export function addLayout(names: readonly string[], prefixes: readonly string[]): Layout {
  const unshared = new Layout(names, prefixes, "unshared");
  if (unshared.punctuationChars > MAX_SHARED_CHARS || !budget.admit()) return unshared;
  if (new Set(names).size < names.length) return unshared;
  let node = root;
  for (let i = 0; i < prefixes.length; i++) {
    const prefix = prefixes[i] as string;
    node = node.findChild(prefix) ?? node.addChild(names[i] as string, prefix);
  }
  budget.charge(NODE_BYTES * names.length);
  const kept = listNames(node);
  return node.layout = new Layout(kept.names, kept.prefixes, budget);
}

/** A name is a slice of the text of its whole batch, which it would keep in memory. */
function detach(text: string): string {
  return JSON.parse(JSON.stringify(text));
}
