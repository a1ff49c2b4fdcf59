import type { Token, TokenLookup } from "../../../base/auth/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";

export interface ReadonlyTokenTable extends TokenLookup {
  readonly size: number;
  get(name: string): Token | undefined;
  /** In code-unit order of the names. */
  toArray(): Token[];
}

export class TokenTable implements ReadonlyTokenTable {
  readonly #sorted = new SortedRecords<Token>(({ name }) => name);
  readonly #byName = new Map<string, Token>();
  readonly #byHash = new Map<string, Token>();

  get size(): number {
    return this.#byName.size;
  }

  get(name: string): Token | undefined {
    return this.#byName.get(name);
  }

  findByHash(hash: string): Token | undefined {
    return this.#byHash.get(hash);
  }

  findCertificate(commonName: string): Token | undefined {
    const token = this.#byName.get(commonName);
    return token?.hash === undefined ? token : undefined;
  }

  toArray(): Token[] {
    return this.#sorted.toArray();
  }

  put(token: Token): void {
    this.remove(token.name);
    this.#sorted.put(token);
    this.#byName.set(token.name, token);
    if (token.hash !== undefined) this.#byHash.set(token.hash, token);
  }

  remove(name: string): void {
    const token = this.#byName.get(name);
    if (token === undefined) return;
    this.#sorted.remove(name);
    this.#byName.delete(name);
    if (token.hash !== undefined) this.#byHash.delete(token.hash);
  }
}
