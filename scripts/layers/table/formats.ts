import { impure, type Layers } from "../layer.ts";
import { BELOW_STEPS } from "./steps.ts";

export const FORMATS: Layers = {
  formats: impure({
    purpose: "The table of formats; readers, writers and compression",
    folders: BELOW_STEPS,
    packages: [
      "ajv",
      "ajv/dist/2019.js",
      "ajv/dist/2020.js",
      "minimatch",
      "protobufjs",
      "protobufjs/ext/descriptor/index.js",
      "zod",
      "hyparquet",
      "seek-bzip",
      "xz-decompress",
      "hyparquet/src/constants.js",
      "hyparquet/src/datapage.js",
      "hyparquet/src/plain.js",
      "hyparquet-compressors",
      "hyparquet-writer",
      "hyparquet-writer/src/datapage.js",
      "hyparquet-writer/src/encoding.js",
      "numfmt",
      "saxen",
      "yauzl",
    ],
    subfolders: {
      csv: { purpose: "CSV and TSV", folders: ["header", "typing"] },
      json: { purpose: "JSON lines and lists", folders: ["typing"] },
      items: { purpose: "The list in a JSON document, as lines", folders: ["json"] },
      lines: { purpose: "The text of log lines, and joining those of an entry", folders: [] },
      parquet: { purpose: "Parquet", folders: ["schemas"] },
      xlsx: { purpose: "Excel workbooks", folders: ["header", "typing", "zip"] },
      syslog: { purpose: "Syslog messages", folders: [] },
      zip: { purpose: "Zip archives", folders: [] },
      schemas: { purpose: "Avro, Protobuf and JSON Schema to JSON text and back", folders: [] },
      header: { purpose: "Finding the header and the footer of a table", folders: [] },
      typing: { purpose: "Detecting and converting the types of columns", folders: ["steps/plan"] },
      options: {
        purpose: "The options of formats, and those that a file's name implies",
        folders: ["header", "lines", "typing", "steps/options", "steps/places"],
      },
      files: {
        purpose: "Which files a step may use; opening and appending; standard input",
        folders: ["typing", "zip"],
      },
      objects: {
        purpose: "Sinks that collect records for whole objects or files",
        folders: ["files", "xlsx", "steps/options", "steps/plan"],
      },
    },
    shared: "all",
  }),
};
