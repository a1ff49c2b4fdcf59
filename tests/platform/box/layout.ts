/** Paths and addresses that the code outside and inside the box shares. */
import { join } from "@std/path";
import manifest from "../../../deno.json" with { type: "json" };
import { ROOT } from "../../../scripts/program.ts";
import { toolPath } from "../../support/needs/tool_path.ts";

/** The commit of 0.8.0. */
export const LAST_RELEASE = "8810612";

export const TOOLS = {
  debian: toolPath("platform", "debian"),
  compose: toolPath("platform", "compose"),
  kubernetes: toolPath("platform", "kubernetes"),
  release: toolPath("platform", LAST_RELEASE),
} as const;

/** A version of the product with its own deployment files. */
export type Build = {
  readonly root: string;
  readonly binary: string;
  readonly deploy: string;
  readonly image: string;
};

function buildIn(root: string, image: string): Build {
  const binary = join(root, "dist", "conveyor-etl-router");
  return { root, binary, deploy: join(root, "config", "deploy"), image };
}

export const CURRENT: Build = buildIn(ROOT, `conveyor-etl-router:${manifest.version}`);
export const RELEASED: Build = buildIn(TOOLS.release, "conveyor-etl-router:released");

/** Containers and pods reach the servers of a test at this address. */
export const BOX_ADDRESS = "10.99.0.1";

/** Further addresses of the box. A Service with session affinity sends each to a pod of its own choice. */
export const CLIENT_ADDRESSES: readonly string[] = [2, 3, 4, 5, 6, 7].map((it) => `10.99.0.${it}`);

/** This variable is set only inside the box. */
export const BOX_VARIABLE = "PLATFORM_BOX";
