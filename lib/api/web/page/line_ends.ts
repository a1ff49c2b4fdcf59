/** A text field turns every line end into `\n`, so the page has to put the original ones back. */

const LINE_END = /\r\n|\r|\n/g;

/** The line end of the text; undefined if it has several kinds. */
export function findLineEnd(text: string): string | undefined {
  const [end = "\n", other] = new Set(text.match(LINE_END));
  return other === undefined ? end : undefined;
}

export function withLineEnd(text: string, end: string): string {
  return text.replace(LINE_END, end);
}
