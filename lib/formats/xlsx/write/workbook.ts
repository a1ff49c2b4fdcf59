/** The parts of a workbook around its sheets, and the names that Excel allows for them. */
import { Buffer } from "node:buffer";
import { writeZip, type ZipPart } from "../../zip/zip_writer.ts";
import { stylesXml } from "./styles.ts";
import { escapeXml, MAIN_NAMESPACE, XML_START } from "./xml_text.ts";

/** `name` is a result of `sheetNameFor`. */
export type SheetPart = { readonly name: string; readonly content: ZipPart["content"] };

const NAME_CHARS = 31;
const FORBIDDEN = /[[\]:*?/\\\p{Cc}\p{Cs}\ufffe\uffff]|^'|'$/gu;
const PACKAGE = "http://schemas.openxmlformats.org/package/2006";
const RELATIONS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const TYPES = "application/vnd.openxmlformats-officedocument.spreadsheetml";

/** Returns a valid name that differs from those in `taken`, also in another letter case. */
export function sheetNameFor(wanted: string, taken: readonly string[]): string {
  // Excel reserves this name.
  const used = new Set([...taken, "History"].map((name) => name.toLowerCase()));
  for (let count = 1;; count++) {
    const suffix = count === 1 ? "" : ` (${count})`;
    const name = wanted.slice(0, NAME_CHARS - suffix.length).replace(FORBIDDEN, "_") + suffix;
    if (!used.has(name.toLowerCase())) return name;
  }
}

export function writeWorkbook(sheets: readonly SheetPart[]): AsyncIterable<Uint8Array> {
  const paths = sheets.map((_, i) => `worksheets/sheet${i + 1}.xml`);
  const list = sheets.map(({ name }, i) => {
    const written = escapeXml(name.replace(/_(?=x[\da-f]{4}_)/gi, "_x005F_"));
    return `<sheet name="${written}" sheetId="${i + 1}" r:id="rId${i + 1}"/>`;
  });
  const override = (path: string, type: string): string =>
    `<Override PartName="/xl/${path}" ContentType="${TYPES}.${type}+xml"/>`;
  const types = [
    '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>',
    '<Default Extension="xml" ContentType="application/xml"/>',
    override("workbook.xml", "sheet.main"),
    override("styles.xml", "styles"),
    ...paths.map((path) => override(path, "worksheet")),
  ];
  return writeZip([
    part(
      "[Content_Types].xml",
      `<Types xmlns="${PACKAGE}/content-types">${types.join("")}</Types>`,
    ),
    part("_rels/.rels", relations([["officeDocument", "xl/workbook.xml"]])),
    part(
      "xl/workbook.xml",
      `<workbook xmlns="${MAIN_NAMESPACE}" xmlns:r="${RELATIONS}"><bookViews><workbookView/>` +
        `</bookViews><sheets>${list.join("")}</sheets></workbook>`,
    ),
    part(
      "xl/_rels/workbook.xml.rels",
      relations([...paths.map((path) => ["worksheet", path]), ["styles", "styles.xml"]]),
    ),
    part("xl/styles.xml", `<styleSheet xmlns="${MAIN_NAMESPACE}">${stylesXml()}</styleSheet>`),
    ...sheets.map(({ content }, i) => ({ name: `xl/${paths[i]}`, content })),
  ]);
}

function part(name: string, xml: string): ZipPart {
  return { name, content: [Buffer.from(XML_START + xml)] };
}

function relations(all: readonly (readonly string[])[]): string {
  const items = all.map(([type, target], i) =>
    `<Relationship Id="rId${i + 1}" Type="${RELATIONS}/${type}" Target="${target}"/>`
  );
  return `<Relationships xmlns="${PACKAGE}/relationships">${items.join("")}</Relationships>`;
}
