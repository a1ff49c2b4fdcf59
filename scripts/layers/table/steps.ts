import { impure, type Layers } from "../layer.ts";

export const STEPS: Layers = {
  steps: impure({
    purpose: "The interface of steps, and helpers for all of them",
    folders: [
      "base",
      "base/config",
      "base/credentials",
      "base/https",
      "base/protobuf",
      "model/expressions",
      "model/pipeline",
      "model/record",
      "model/values",
    ],
    packages: [
      "@std/path",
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
      capabilities: {
        purpose: "What a step can declare beyond the basics",
        folders: ["options", "plan", "database/mirror", "database/cutover"],
      },
      transforms: {
        purpose: "One file per transform",
        folders: ["options", "formats", "files", "lookup"],
      },
      lookup: {
        purpose: "What the systems that `lookup` asks implement and share",
        folders: ["options"],
      },
      options: {
        purpose: "Validation of options, references to secrets",
        folders: ["formats", "plan"],
      },
      formats: {
        purpose: "Formats and compression, whatever the transport",
        folders: ["formats/schemas", "plan"],
      },
      files: {
        purpose: "Which files a step may use; opening and appending; standard input",
        folders: ["formats"],
      },
      objects: {
        purpose: "Sinks that collect records for whole objects or files",
        folders: ["options", "formats", "files", "plan"],
      },
      plan: { purpose: "What a job will do, decided before its first row", folders: [] },
      places: {
        purpose: "The steps for the paths and URLs of `copy`",
        folders: ["options", "formats"],
      },
      "database/sql": {
        purpose: "Records as rows, columns as they are needed",
        folders: ["options", "files", "plan", "database/mirror"],
      },
      "database/polling": {
        purpose: "Reading a table in the order of a cursor",
        folders: ["options", "database/whole"],
      },
      "database/whole": {
        purpose: "Reading tables or a query once, for a job",
        folders: ["database/changes"],
      },
      "database/changes": {
        purpose: "What the sources of changes share: records, first reads, rereads",
        folders: ["database/mirror"],
      },
      "database/mirror": {
        purpose: "Comparing the tables of a source with their copies",
        folders: [],
      },
      "database/cutover": {
        purpose: "Moving an application to the copy of its database",
        folders: ["database/cutover/plan"],
      },
      "database/cutover/plan": {
        purpose: "What the target of a mirror lacks of the schema of its source",
        folders: [],
      },
      "formats/schemas": {
        purpose: "Avro, Protobuf and JSON Schema to JSON text and back",
        folders: [],
      },
    },
    shared: [
      "advice.ts",
      "changed_values.ts",
      "csv.ts",
      "define_step.ts",
      "hold.ts",
      "in_slices.ts",
      "job.ts",
      "missing_fields.ts",
      "names.ts",
      "numbering.ts",
      "read_again.ts",
      "source_run.ts",
      "step.ts",
      "time_limit.ts",
      "tls_flow.ts",
      "tombstone.ts",
      "write_records.ts",
    ],
  }),
};
