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
import { DATABASES } from "./databases.ts";
import { ENGINE } from "./engine.ts";
import { FORMATS } from "./formats.ts";
import { LOADS } from "./loads.ts";
import { MODEL } from "./model.ts";
import { SCHEDULER } from "./scheduler.ts";
import { STEPS } from "./steps.ts";
import { TRANSFORMS } from "./transforms.ts";

/** Each may import only those before it. */
export const TOP_FOLDERS: readonly string[] = [
  "base",
  "model",
  "cluster",
  "scheduler",
  "steps",
  "formats",
  "databases",
  "transforms",
  "connectors",
  "engine",
  "loads",
  "api",
  "app",
];

export const LAYERS: Layers = {
  ...BASE,
  ...MODEL,
  ...CLUSTER,
  ...SCHEDULER,
  ...STEPS,
  ...FORMATS,
  ...DATABASES,
  ...TRANSFORMS,
  ...CONNECTORS,
  ...ENGINE,
  ...LOADS,
  ...API,
  ...APP,
};
