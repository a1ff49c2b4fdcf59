/** The list of sheets, and the tables that their cells refer to. */
import { SLASH_PATHS } from "../../base/paths/mod.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";
import { Archive, damaged } from "./archive.ts";
import { builtInStyle, type Style, styleOf } from "./cell_values.ts";
import {
  type Attributes,
  decodeXml,
  parseXml,
  RichText,
  unescapeText,
  type XmlHandler,
} from "./xml.ts";

export type Sheet = { readonly name: string; readonly part: string; readonly isHidden: boolean };

export type Workbook = {
  readonly archive: Archive;
  /** Without charts. */
  readonly sheets: readonly Sheet[];
  readonly strings: readonly string[];
  readonly styles: readonly Style[];
  readonly is1904: boolean;
  /** The program that wrote it has asked for all formulas to be calculated. */
  readonly isUncalculated: boolean;
  /** Power Pivot keeps tables in a part of its own, and no sheet need show their rows. */
  readonly hasDataModel: boolean;
};

type Relation = { readonly id: string; readonly type: string; readonly part: string };
type ReadPart = (part: string, handler: XmlHandler) => Promise<void>;

const SAVE_AS = "save it as .xlsx or CSV";
const DATA_MODEL = "xl/model/item.data";

/** `maxBytes`: of a part that stays in memory. Throws FileError. */
export async function openWorkbook(
  file: ReadableFile,
  maxBytes: number = STEP_LIMITS.workbookMemoryBytes,
): Promise<Workbook> {
  await checkContainer(file);
  const archive = await Archive.open(file);
  const read = partReader(archive, maxBytes);
  const main = await findMainPart(archive, read);
  const relations = await readRelations(main, read);
  const partOf = (type: string): string | undefined =>
    relations.find((it) => it.type === type && archive.has(it.part))?.part;
  const sheets: Sheet[] = [];
  let is1904 = false;
  let isUncalculated = false;
  await read(main, {
    open(name, attributes) {
      if (name === "workbookPr") is1904 ||= isTrue(attributes().date1904);
      else if (name === "calcPr") isUncalculated = isTrue(attributes().fullCalcOnLoad);
      else if (name === "sheet") sheets.push(...sheetOf(attributes(), relations));
    },
  });
  const styles = await readStyles(partOf("styles"), read);
  const strings = await readStrings(partOf("sharedStrings"), read);
  const hasDataModel = partOf("powerPivotData") !== undefined || archive.has(DATA_MODEL);
  return { archive, sheets, strings, styles, is1904, isUncalculated, hasDataModel };
}

function partReader(archive: Archive, maxBytes: number): ReadPart {
  return async (part, handler) => {
    for await (const _ of parseXml(part, archive.read(part, maxBytes), handler));
  };
}

async function checkContainer(file: ReadableFile): Promise<void> {
  const magic = (await file.read(0, 4)).toString("hex");
  if (magic.startsWith("504b")) return;
  if (magic === "") throw damaged("it is empty");
  if (magic !== "d0cf11e0") {
    throw new FileError({
      text: "is not an Excel workbook; if it is text, set format, such as csv",
      options: [["format", "csv"]],
    });
  }
  // The directory of a compound file has its names in UTF-16. The header has its first sector.
  const header = await file.read(0, 512);
  const sectorBytes = header[30] === 12 ? 4_096 : 512;
  const first = header.length === 512 ? header.readUint32LE(48) : 0;
  const at = Math.min((first + 1) * sectorBytes, await file.readSize());
  const directory = (await file.read(at, 8_192)).toString("utf16le");
  throw new FileError(
    /Encrypt|DataSpaces/.test(directory)
      ? "is an encrypted workbook; save it without a password"
      : `is a workbook in the old format .xls, or another Office file; ${SAVE_AS}`,
  );
}

async function findMainPart(archive: Archive, read: ReadPart): Promise<string> {
  if (archive.has("content.xml")) {
    throw new FileError(`is an OpenDocument file, such as .ods; ${SAVE_AS}`);
  }
  const relations = archive.has("_rels/.rels") ? await readRelations("", read) : [];
  const main = relations.find(({ type }) => type === "officeDocument")?.part;
  if (main === undefined) throw new FileError("is a zip archive, but no Excel workbook; unpack it");
  if (main.endsWith(".bin")) throw new FileError(`is a binary workbook, .xlsb; ${SAVE_AS}`);
  if (/^(word|ppt|visio)\//.test(main)) {
    throw new FileError("is an Office file, but no Excel workbook");
  }
  return main;
}

/** Those of the package have the part "". */
async function readRelations(part: string, read: ReadPart): Promise<Relation[]> {
  const { basename, dirname, join } = SLASH_PATHS;
  const folder = dirname(part);
  const relations: Relation[] = [];
  await read(join(folder, "_rels", `${basename(part)}.rels`), {
    open(name, attributes) {
      if (name !== "Relationship") return;
      const { Id: id = "", Type: type = "", Target: target = "" } = attributes();
      const path = join(target.startsWith("/") ? "." : folder, decodeXml(target));
      relations.push({ id, type: basename(type), part: path });
    },
  });
  return relations;
}

function sheetOf(attributes: Attributes, relations: readonly Relation[]): Sheet[] {
  const { name = "", state = "visible" } = attributes;
  const [, id] = Object.entries(attributes).find(([key]) => key.endsWith(":id")) ?? [];
  const relation = relations.find((it) => it.id === id);
  // Old macro modules are sheets without a part.
  if (relation === undefined && id) throw damaged(`it lacks the sheet ${decodeXml(name)}`);
  if (relation?.type !== "worksheet") return [];
  return [{
    name: unescapeText(decodeXml(name)),
    part: relation.part,
    isHidden: state !== "visible",
  }];
}

async function readStyles(part: string | undefined, read: ReadPart): Promise<Style[]> {
  if (part === undefined) return [];
  const custom = new Map<number, Style>();
  const ids: number[] = [];
  let list = "";
  await read(part, {
    open(name, attributes) {
      if (name === "numFmts" || name === "cellXfs") list = name;
      else if (name === "xf" && list === "cellXfs") ids.push(Number(attributes().numFmtId ?? 0));
      else if (name === "numFmt" && list === "numFmts") {
        const { numFmtId, formatCode = "" } = attributes();
        custom.set(Number(numFmtId), styleOf(decodeXml(formatCode)));
      }
    },
    close(name) {
      if (name === list) list = "";
    },
  });
  return ids.map((id) => custom.get(id) ?? builtInStyle(id));
}

async function readStrings(part: string | undefined, read: ReadPart): Promise<string[]> {
  if (part === undefined) return [];
  const strings: string[] = [];
  const rich = new RichText();
  await read(part, {
    open: (name) => rich.open(name),
    close: (name) => name === "si" ? strings.push(rich.take()) : rich.close(name),
    text: (text) => rich.add(text),
  });
  return strings;
}

function isTrue(value: string | undefined): boolean {
  return value === "1" || value === "true";
}
