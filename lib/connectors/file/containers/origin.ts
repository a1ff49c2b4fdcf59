/** Which container has written a log file. Paths and Docker's own file say that; no socket is used. */
import { basename, dirname, join } from "../../../base/paths/mod.ts";
import * as z from "zod";
import type { FileAccess } from "../../../steps/step.ts";
import { parseObject } from "./entries.ts";

/** The fields that all records of a log share. */
export type Origin = {
  readonly container: {
    readonly name: string;
    readonly id?: string | undefined;
    readonly image?: string | undefined;
    readonly labels?: Readonly<Record<string, string>> | undefined;
  };
  readonly namespace?: string | undefined;
  readonly pod?: string | undefined;
};

export const DOCKER_SETTINGS = "config.v2.json";

const DOCKER_LOG = /^(.+)-json\.log/;
/** The kubelet's `/var/log/pods`, and its links in `/var/log/containers`. */
const POD_LOGS: readonly RegExp[] = [
  /(^|\/)(?<namespace>[^/_]+)_(?<pod>[^/_]+)_[^/_]+\/(?<name>[^/]+)\/\d+\.log[^/]*$/,
  /(^|\/)(?<pod>[^/_]+)_(?<namespace>[^/_]+)_(?<name>[^/_]+)-[\da-f]{64}\.log$/,
];

/** Only these fields leave the file, which also has the container's environment. */
const SETTINGS = z.object({
  Name: z.string(),
  Config: z.object({
    Image: z.string().optional(),
    Labels: z.record(z.string(), z.string()).nullish(),
  }),
});

/** `path` is `name` without links. `isComplete` is false if Docker's settings cannot be read. */
export async function findOrigin(
  name: string,
  path: string,
  files: FileAccess,
): Promise<{ readonly origin: Origin; readonly isComplete: boolean }> {
  const ofPod = POD_LOGS.map((form) => form.exec(name) ?? form.exec(path)).find(Boolean)?.groups;
  const id = DOCKER_LOG.exec(basename(path))?.[1];
  const settings = id === undefined ? undefined : await readSettings(dirname(path), files);
  const container = {
    name: ofPod?.name ?? settings?.Name.replace(/^\//, "") ?? id?.slice(0, 12) ??
      basename(name, ".log"),
    id,
    image: settings?.Config.Image,
    labels: id === undefined ? undefined : settings?.Config.Labels ?? {},
  };
  const origin = { container, namespace: ofPod?.namespace, pod: ofPod?.pod };
  return { origin, isComplete: id === undefined || settings !== undefined };
}

async function readSettings(
  folder: string,
  files: FileAccess,
): Promise<z.output<typeof SETTINGS> | undefined> {
  try {
    // Only the place is checked: a private key in the environment must not hide the name.
    const path = await files.resolve(join(folder, DOCKER_SETTINGS), "list");
    if (!(await Deno.stat(path)).isFile) return undefined;
    return SETTINGS.safeParse(parseObject(await Deno.readTextFile(path))).data;
  } catch {
    return undefined;
  }
}
