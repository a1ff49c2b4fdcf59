import type { RecordSet } from "../record_set.ts";

type Compat = {
  source_file?: unknown;
  status: { experimental: boolean; stable?: boolean };
  support: { chrome: unknown; firefox: unknown; ie?: unknown };
};

/** The other fields of a feature are named after its parts. */
type Feature = { name: string; __compat: Compat };

type Features = Readonly<Record<string, object>>;

export const BROWSERS: RecordSet<Feature> = {
  name: "browsers",
  title: "browser support of CSS properties, deep and with varying keys",
  npmPackage: { name: "@mdn/browser-compat-data", version: "8.1.14" },
  lines: 32_000,
  extract(readJson) {
    const { css } = readJson<{ css: { properties: Features } }>("data.json");
    return Object.entries(css.properties).map(([name, feature]) => ({ name, ...feature }));
  },
  jobs: {
    filter: {
      steps: [{ filter: "!record.json.__compat.status.experimental" }],
      mapping: "root = if this.__compat.status.experimental { deleted() }",
      script: (feature) => feature.__compat.status.experimental ? undefined : feature,
    },
    keep: {
      steps: [{ keep: ["name", "__compat.support.chrome", "__compat.support.firefox"] }],
      mapping: `root.name = this.name
root.__compat.support.chrome = this.__compat.support.chrome
root.__compat.support.firefox = this.__compat.support.firefox`,
      script: ({ name, __compat: { support } }) => ({
        name,
        __compat: { support: { chrome: support.chrome, firefox: support.firefox } },
      }),
    },
    edit: {
      steps: [
        { set: { "__compat.status.stable": "!record.json.__compat.status.experimental" } },
        { remove: ["__compat.source_file", "__compat.support.ie"] },
      ],
      mapping: `root = this
root.__compat.status.stable = !this.__compat.status.experimental
root.__compat.source_file = deleted()
root.__compat.support.ie = deleted()`,
      script(feature) {
        const compat = feature.__compat;
        compat.status.stable = !compat.status.experimental;
        compat.source_file = undefined;
        compat.support.ie = undefined;
        return feature;
      },
    },
  },
};
