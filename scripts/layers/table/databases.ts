import { impure, type Layers } from "../layer.ts";
import { BELOW_STEPS } from "./steps.ts";

export const DATABASES: Layers = {
  databases: impure({
    purpose: "What the connectors of SQL databases share",
    folders: BELOW_STEPS,
    packages: ["zod"],
    subfolders: {
      sql: {
        purpose: "The SQL sink: records as rows, columns as they are needed",
        folders: ["mirror", "formats/files", "steps/capabilities", "steps/options", "steps/plan"],
      },
      tables: {
        purpose: "Snapshots of tables, their cursors and comparison, and polling",
        folders: ["changes", "mirror", "steps/capabilities", "steps/options", "steps/plan"],
      },
      changes: {
        purpose: "What the sources of changes share: records, first reads, rereads",
        folders: ["mirror", "steps/capabilities", "steps/options"],
      },
      mirror: {
        purpose: "Comparing the tables of a source with their target tables",
        folders: ["steps/capabilities"],
      },
      cutover: {
        purpose: "Moving an application to the copy of its database",
        folders: ["cutover/plan", "mirror", "steps/capabilities"],
      },
      "cutover/plan": {
        purpose: "What the target of a mirror lacks of the schema of its source",
        folders: ["steps/capabilities"],
      },
    },
  }),
};
