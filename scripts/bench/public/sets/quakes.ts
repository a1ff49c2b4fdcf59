import type { RecordSet } from "../record_set.ts";

type Quake = {
  id: string;
  properties: { mag: number; place: string; time: number; detail?: unknown; types?: unknown };
  geometry: { coordinates: number[] };
  at?: string;
  depth?: number | undefined;
  strong?: boolean;
};

export const QUAKES: RecordSet<Quake> = {
  name: "quakes",
  title: "earthquakes as GeoJSON, with many numbers",
  npmPackage: { name: "vega-datasets", version: "3.3.1" },
  lines: 240_000,
  extract: (readJson) => readJson<{ features: Quake[] }>("data/earthquakes.json").features,
  jobs: {
    filter: {
      steps: [{ filter: "record.json.properties.mag >= 1" }],
      mapping: "root = if this.properties.mag < 1 { deleted() }",
      script: (quake) => quake.properties.mag >= 1 ? quake : undefined,
    },
    keep: {
      steps: [{ keep: ["id", "properties.mag", "properties.place", "geometry.coordinates"] }],
      mapping: `root.id = this.id
root.properties.mag = this.properties.mag
root.properties.place = this.properties.place
root.geometry.coordinates = this.geometry.coordinates`,
      script: ({ id, properties, geometry }) => ({
        properties: { mag: properties.mag, place: properties.place },
        geometry: { coordinates: geometry.coordinates },
        id,
      }),
    },
    edit: {
      steps: [
        { filter: "record.json.properties.mag >= 1" },
        {
          set: {
            at: "timestamp(int(record.json.properties.time / 1000))",
            depth: "record.json.geometry.coordinates[2]",
            strong: "record.json.properties.mag >= 4",
          },
        },
        { remove: ["properties.detail", "properties.types"] },
      ],
      mapping: `root = this
root.at = (this.properties.time / 1000).floor().ts_format("2006-01-02T15:04:05.000Z", "UTC")
root.depth = this.geometry.coordinates.index(2)
root.strong = this.properties.mag >= 4
root.properties.detail = deleted()
root.properties.types = deleted()
root = if this.properties.mag < 1 { deleted() }`,
      script(quake) {
        const { properties, geometry } = quake;
        if (properties.mag < 1) return undefined;
        quake.at = new Date(properties.time - properties.time % 1_000).toISOString();
        quake.depth = geometry.coordinates[2];
        quake.strong = properties.mag >= 4;
        properties.detail = undefined;
        properties.types = undefined;
        return quake;
      },
    },
  },
};
