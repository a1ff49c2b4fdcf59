import type { Millis, NodeId } from "../../lib/base/mod.ts";

export type Period = { readonly from: Millis; readonly until: Millis };

/** Records when cut links isolated a node from the majority. */
export class Isolation {
  readonly #cuts = new Set<string>();
  readonly #since = new Map<NodeId, Millis>();
  readonly #periods = new Map<NodeId, Period[]>();
  readonly #voters = new Map<NodeId, readonly NodeId[]>();

  constructor(readonly now: () => Millis) {}

  /** From now on `node` needs a majority of these voters. */
  setVoters(node: NodeId, voters: readonly NodeId[]): void {
    this.#voters.set(node, voters);
    this.#update();
  }

  get hasCuts(): boolean {
    return this.#cuts.size > 0;
  }

  isIsolated(node: NodeId): boolean {
    return this.#since.has(node);
  }

  cut(from: NodeId, to: NodeId): void {
    this.#cuts.add(link(from, to));
    this.#update();
  }

  healAll(): void {
    this.#cuts.clear();
    this.#update();
  }

  /** Periods in which the node was isolated, oldest first, including a current one. */
  periodsOf(node: NodeId): readonly Period[] {
    const since = this.#since.get(node);
    const past = this.#periods.get(node) ?? [];
    return since === undefined ? past : [...past, { from: since, until: this.now() }];
  }

  #update(): void {
    for (const [node, voters] of this.#voters) {
      const since = this.#since.get(node);
      const isIsolated = !this.#reachesMajority(node, voters);
      if (isIsolated && since === undefined) this.#since.set(node, this.now());
      if (isIsolated || since === undefined) continue;
      this.#since.delete(node);
      const periods = this.#periods.get(node) ?? [];
      periods.push({ from: since, until: this.now() });
      this.#periods.set(node, periods);
    }
  }

  #reachesMajority(node: NodeId, voters: readonly NodeId[]): boolean {
    const reached = voters.filter((other) =>
      !this.#cuts.has(link(node, other)) && !this.#cuts.has(link(other, node))
    );
    return 2 * reached.length > voters.length;
  }
}

function link(from: number, to: number): string {
  return `${from}>${to}`;
}
