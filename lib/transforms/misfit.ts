import { formatValue } from "../base/config/mod.ts";

/** What a parser returns for text that is not in its format. Most lines of a log can be such, so it is no Error. */
export class Misfit {
  /** `explain` is called only for a dead letter. */
  constructor(readonly explain: () => string) {}
}

export function notA(type: string, text: string): Misfit {
  return new Misfit(() => `${formatValue(text)} is not ${type}`);
}
