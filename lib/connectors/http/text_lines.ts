/** A line of a body that is not blank. `number` counts all lines from 1. */
export type TextLine = { readonly text: string; readonly number: number };

/** Blank lines between two chances to pause. */
const BLANK_LINES = 4_096;

/** Yields the lines one at a time, since a body can have millions. Undefined is a chance to pause. */
export function* linesOf(body: string): Generator<TextLine | undefined> {
  let start = 0;
  for (let number = 1; start < body.length; number++) {
    const newline = body.indexOf("\n", start);
    const end = newline < 0 ? body.length : newline;
    const text = body.slice(start, end);
    if (text.trim() !== "") yield { text, number };
    else if (number % BLANK_LINES === 0) yield;
    start = end + 1;
  }
}
