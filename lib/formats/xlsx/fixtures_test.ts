/** Writes workbooks for tests. */
import { Buffer } from "node:buffer";
import { crc32, deflateRawSync } from "node:zlib";

export type Parts = Record<string, string>;

export type WorkbookOptions = {
  /** The content of each `si`. */
  readonly strings?: readonly string[];
  /** Of the styles from 1 on: a built-in number, or a pattern. */
  readonly formats?: readonly (number | string)[];
  /** XML within `workbook`. */
  readonly settings?: string;
  readonly hidden?: readonly string[];
};

const TYPES = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

export function zipOf(parts: Readonly<Record<string, string | Uint8Array>>): Buffer {
  const files: Buffer[] = [];
  const directory: Buffer[] = [];
  let at = 0;
  for (const [name, text] of Object.entries(parts)) {
    const packed = deflateRawSync(text);
    const common = Buffer.alloc(26);
    common.writeUint16LE(8, 4);
    common.writeUint32LE(crc32(text), 10);
    common.writeUint32LE(packed.length, 14);
    common.writeUint32LE(Buffer.byteLength(text), 18);
    common.writeUint16LE(Buffer.byteLength(name), 22);
    const place = Buffer.alloc(14);
    place.writeUint32LE(at, 10);
    files.push(Buffer.from("PK\x03\x04"), common, Buffer.from(name), packed);
    directory.push(Buffer.from("PK\x01\x02\0\0"), common, place, Buffer.from(name));
    at += 30 + Buffer.byteLength(name) + packed.length;
  }
  const end = Buffer.alloc(22);
  end.write("PK\x05\x06");
  end.writeUint16LE(files.length / 4, 8);
  end.writeUint16LE(files.length / 4, 10);
  end.writeUint32LE(Buffer.concat(directory).length, 12);
  end.writeUint32LE(at, 16);
  return Buffer.concat([...files, ...directory, end]);
}

/** A cell is a number, text, XML of a `c`, or null for none. */
export function rowsOf(...rows: (readonly (number | string | null)[])[]): string {
  const cellOf = (cell: number | string | null): string => {
    if (cell === null) return "<c/>";
    if (typeof cell === "number") return `<c><v>${cell}</v></c>`;
    return cell.startsWith("<c") ? cell : `<c t="inlineStr"><is><t>${cell}</t></is></c>`;
  };
  return rows.map((row) => `<row>${row.map(cellOf).join("")}</row>`).join("");
}

/** `sheets`: the rows of each, by name. */
export function partsOf(sheets: Parts, options: WorkbookOptions = {}): Parts {
  const { strings = [], formats = [], settings = "", hidden = [] } = options;
  const names = Object.keys(sheets);
  const relations = (...all: (readonly [type: string, target: string])[]): string =>
    `<Relationships>${
      all.map(([type, target], i) =>
        `<Relationship Id="r${i}" Type="${TYPES}/${type}" Target="${target}"/>`
      ).join("")
    }</Relationships>`;
  const list = names.map((name, i) =>
    `<sheet name="${name}" r:id="r${i}"${hidden.includes(name) ? ' state="hidden"' : ""}/>`
  );
  const custom = formats.map((it, i) =>
    typeof it === "string" ? `<numFmt numFmtId="${164 + i}" formatCode="${it}"/>` : ""
  );
  const styles = formats.map((it, i) =>
    `<xf numFmtId="${typeof it === "string" ? 164 + i : it}"/>`
  );
  return {
    "_rels/.rels": relations(["officeDocument", "xl/workbook.xml"]),
    "xl/workbook.xml": `<workbook>${settings}<sheets>${list.join("")}</sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": relations(
      ...names.map((_, i) => ["worksheet", `/xl/sheet${i}.xml`] as const),
      ["styles", "styles.xml"],
      ["sharedStrings", "strings.xml"],
    ),
    "xl/styles.xml":
      `<styleSheet><numFmts>${custom.join("")}</numFmts><cellStyleXfs><xf numFmtId="14"/>` +
      `</cellStyleXfs><cellXfs><xf/>${styles.join("")}</cellXfs></styleSheet>`,
    "xl/strings.xml": `<sst>${strings.map((it) => `<si>${it}</si>`).join("")}</sst>`,
    ...Object.fromEntries(names.map((name, i) => [
      `xl/sheet${i}.xml`,
      `<worksheet><dimension ref="A1"/><sheetData>${sheets[name]}</sheetData></worksheet>`,
    ])),
  };
}

export function workbookOf(sheets: Parts, options?: WorkbookOptions): Buffer {
  return zipOf(partsOf(sheets, options));
}
