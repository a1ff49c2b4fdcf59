/** The styles of the cells that are written. Every workbook has all of them. */

const FORMATS = {
  whole: "0",
  date: "yyyy\\-mm\\-dd",
  time: "hh:mm:ss",
  timeMs: "hh:mm:ss.000",
  timestamp: "yyyy\\-mm\\-dd\\ hh:mm:ss",
  timestampMs: "yyyy\\-mm\\-dd\\ hh:mm:ss.000",
} as const;

/** A decimal with more digits after the point has the general format. */
const MAX_SCALE = 9;
const FIRST_CUSTOM_ID = 164;

/** The indexes of the styles. Those with a format follow the order of `FORMATS`. */
export const STYLES = {
  general: 0,
  header: 1,
  /** The text stays text also when it is edited. */
  quoted: 2,
  whole: 3,
  date: 4,
  time: 5,
  timeMs: 6,
  timestamp: 7,
  timestampMs: 8,
} as const;

/** The style that shows so many digits after the point, if there is one. */
export function decimalStyle(scale: number): number | undefined {
  return scale >= 1 && scale <= MAX_SCALE ? STYLES.timestampMs + scale : undefined;
}

/** The content of the element `styleSheet`. */
export function stylesXml(): string {
  const decimals = Array.from({ length: MAX_SCALE }, (_, i) => `0.${"0".repeat(i + 1)}`);
  const formats = [...Object.values(FORMATS), ...decimals];
  const style = (formatId: number, fontId: number, more: string): string =>
    `<xf numFmtId="${formatId}" fontId="${fontId}" fillId="0" borderId="0" xfId="0"${more}/>`;
  const font = (more: string): string => `<font>${more}<sz val="11"/><name val="Calibri"/></font>`;
  const fill = (type: string): string => `<fill><patternFill patternType="${type}"/></fill>`;
  return [
    list(
      "numFmts",
      formats.map((code, i) => `<numFmt numFmtId="${FIRST_CUSTOM_ID + i}" formatCode="${code}"/>`),
    ),
    list("fonts", [font(""), font("<b/>")]),
    // Excel reserves the first two fills.
    list("fills", [fill("none"), fill("gray125")]),
    list("borders", ["<border><left/><right/><top/><bottom/><diagonal/></border>"]),
    list("cellStyleXfs", ['<xf numFmtId="0" fontId="0" fillId="0" borderId="0"/>']),
    list("cellXfs", [
      style(0, 0, ""),
      style(0, 1, ' applyFont="1"'),
      style(0, 0, ' quotePrefix="1"'),
      ...formats.map((_, i) => style(FIRST_CUSTOM_ID + i, 0, ' applyNumberFormat="1"')),
    ]),
    list("cellStyles", ['<cellStyle name="Normal" xfId="0" builtinId="0"/>']),
  ].join("");
}

function list(name: string, items: readonly string[]): string {
  return `<${name} count="${items.length}">${items.join("")}</${name}>`;
}
