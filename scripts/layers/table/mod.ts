/**
 * Import rules for lib/, one file per top folder. `deno task layers` enforces them, and
 * `deno task fix` writes them into the README of each top folder.
 */
import type { Layers } from "../layer.ts";
import { API } from "./api.ts";
import { APP } from "./app.ts";
import { BASE } from "./base.ts";
import { CLUSTER } from "./cluster.ts";
import { CONNECTORS } from "./connectors.ts";
import { ENGINE } from "./engine.ts";
import { MODEL } from "./model.ts";
import { STEPS } from "./steps.ts";

/** Each may import only those before it. */
export const TOP_FOLDERS: readonly string[] = [
  "base",
  "model",
  "cluster",
  "steps",
  "connectors",
  "engine",
  "api",
  "app",
];

export const LAYERS: Layers = {
  ...BASE,
  ...MODEL,
  ...CLUSTER,
  ...STEPS,
  ...CONNECTORS,
  ...ENGINE,
  ...API,
  ...APP,
};
