/** Recognizes a file or object whose content a copy has loaded before. */
import type { InputContent } from "../../../steps/mod.ts";

/** The oldest contents are forgotten beyond this number. */
const MAX_CONTENTS = 100_000;

export class LoadedContents {
  /** The first input that had each digest. */
  readonly #byDigest: Map<string, InputContent>;
  /** The names of the originals, by those of their copies in this run. */
  readonly #originals = new Map<string, string>();

  constructor(earlier: readonly InputContent[] = []) {
    this.#byDigest = new Map(earlier.map((input) => [input.digest, input]));
  }

  add(input: InputContent): void {
    const first = this.#byDigest.get(input.digest);
    if (first === undefined) this.#byDigest.set(input.digest, input);
    else if (first.name !== input.name || first.version !== input.version) {
      this.#originals.set(input.name, first.name);
    }
  }

  findOriginal(name: string): string | undefined {
    return this.#originals.get(name);
  }

  list(): InputContent[] {
    return [...this.#byDigest.values()].slice(-MAX_CONTENTS);
  }
}
