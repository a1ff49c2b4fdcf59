/** The header of a page. The ids of the fields are those of parquet.thrift. */
import { Encodings } from "hyparquet/src/constants.js";
import type { ThriftReader } from "./thrift.ts";

export type PageHeader = {
  /** `data2`: version 2, whose levels are not compressed. */
  kind: "dictionary" | "data" | "data2" | "other";
  size: number;
  fullSize: number;
  crc: number | undefined;
  /** The number of values, including nulls and empty lists. */
  count: number;
  encoding: string;
  definitionEncoding: string;
  repetitionEncoding: string;
  /** Only in version 2. */
  definitionBytes: number | undefined;
  repetitionBytes: number | undefined;
  isCompressed: boolean;
};

const DICTIONARY_PAGE = 2;

/** Throws if it is damaged or ends early. */
export function readPageHeader(input: ThriftReader): Readonly<PageHeader> {
  const header: PageHeader = {
    kind: "other",
    size: -1,
    fullSize: -1,
    crc: undefined,
    count: 0,
    encoding: "",
    definitionEncoding: "RLE",
    repetitionEncoding: "RLE",
    definitionBytes: undefined,
    repetitionBytes: undefined,
    isCompressed: true,
  };
  let isDictionary = false;
  for (let id = input.firstField(); id !== 0; id = input.nextField(id)) {
    if (id === 1) isDictionary = input.integer() === DICTIONARY_PAGE;
    else if (id === 2) header.fullSize = input.integer();
    else if (id === 3) header.size = input.integer();
    else if (id === 4) header.crc = input.integer();
    else if (id === 5) readFirstVersion(input, header);
    else if (id === 7) readDictionary(input, header);
    else if (id === 8) readSecondVersion(input, header);
    else input.skip();
  }
  if (isDictionary) header.kind = "dictionary";
  return header;
}

function readDictionary(input: ThriftReader, header: PageHeader): void {
  for (let id = input.firstField(); id !== 0; id = input.nextField(id)) {
    if (id === 1) header.count = input.integer();
    else input.skip();
  }
}

function readFirstVersion(input: ThriftReader, header: PageHeader): void {
  header.kind = "data";
  for (let id = input.firstField(); id !== 0; id = input.nextField(id)) {
    if (id === 1) header.count = input.integer();
    else if (id === 2) header.encoding = readEncoding(input);
    else if (id === 3) header.definitionEncoding = readEncoding(input);
    else if (id === 4) header.repetitionEncoding = readEncoding(input);
    else input.skip();
  }
}

function readSecondVersion(input: ThriftReader, header: PageHeader): void {
  header.kind = "data2";
  for (let id = input.firstField(); id !== 0; id = input.nextField(id)) {
    if (id === 1) header.count = input.integer();
    else if (id === 4) header.encoding = readEncoding(input);
    else if (id === 5) header.definitionBytes = input.integer();
    else if (id === 6) header.repetitionBytes = input.integer();
    else if (id === 7) header.isCompressed = input.boolean();
    else input.skip();
  }
}

function readEncoding(input: ThriftReader): string {
  const number = input.integer();
  return Encodings[number] ?? `encoding ${number}`;
}
