import type { RecordSet } from "../record_set.ts";

type Flight = {
  date: string;
  delay: number;
  distance?: unknown;
  origin: string;
  destination: string;
  status?: { late: boolean; route: string };
};

export const FLIGHTS: RecordSet<Flight> = {
  name: "flights",
  title: "flights, flat and short",
  npmPackage: { name: "vega-datasets", version: "3.3.1" },
  lines: 1_700_000,
  extract: (readJson) => readJson<Flight[]>("data/flights-20k.json"),
  jobs: {
    filter: {
      steps: [{ filter: "record.json.delay > 0" }],
      mapping: "root = if this.delay <= 0 { deleted() }",
      script: (flight) => flight.delay > 0 ? flight : undefined,
    },
    keep: {
      steps: [{ keep: ["date", "delay", "origin"] }],
      mapping: `root.date = this.date
root.delay = this.delay
root.origin = this.origin`,
      script: ({ date, delay, origin }) => ({ date, delay, origin }),
    },
    edit: {
      steps: [
        {
          set: {
            "status.late": "record.json.delay > 15",
            "status.route": 'record.json.origin + "-" + record.json.destination',
          },
        },
        { remove: ["distance"] },
      ],
      mapping: `root = this
root.status.late = this.delay > 15
root.status.route = this.origin + "-" + this.destination
root.distance = deleted()`,
      script(flight) {
        const route = `${flight.origin}-${flight.destination}`;
        flight.status = { late: flight.delay > 15, route };
        flight.distance = undefined;
        return flight;
      },
    },
  },
};
