// Reads config/deploy/kubernetes/conveyor.yaml as the kubelet does.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { parseAllDocuments } from "yaml";
import { ROOT } from "../../scripts/program.ts";

// deno-lint-ignore no-explicit-any -- the schemas check the manifests
export type Manifest = any;

export type Pod = {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The files of ConfigMaps, by their path in the container. */
  readonly files: ReadonlyMap<string, string>;
};

export const MANIFEST_TEXT: string = Deno.readTextFileSync(
  join(ROOT, "config/deploy/kubernetes/conveyor.yaml"),
);

export function parseManifests(text: string = MANIFEST_TEXT): Manifest[] {
  return parseAllDocuments(text).map((document) => document.toJS());
}

/** Resolves the variables, `$(NAME)` in arguments, and the mounts of ConfigMaps. */
export function resolvePod(ordinal: number, manifests: Manifest[] = parseManifests()): Pod {
  const set = manifests.find(({ kind }) => kind === "StatefulSet" || kind === "Deployment");
  const { containers: [container], volumes } = set.spec.template.spec;
  const fields: Record<string, string> = {
    "metadata.name": `${set.metadata.name}-${ordinal}`,
    "status.podIP": `10.244.0.${ordinal}`,
  };
  const env: Record<string, string> = {};
  for (const { name, value, valueFrom } of container.env) {
    env[name] = value ?? fields[valueFrom.fieldRef.fieldPath] ?? assert.fail(name);
  }
  const args = container.args.map((arg: string) =>
    arg.replace(/\$\((\w+)\)/g, (_, name: string) => env[name] ?? assert.fail(name))
  );
  const files = new Map<string, string>();
  for (const { name, mountPath } of container.volumeMounts) {
    const mapName = volumes.find((volume: Manifest) => volume.name === name)?.configMap?.name;
    const map = manifests.find((it) => it.kind === "ConfigMap" && it.metadata.name === mapName);
    for (const [key, text] of Object.entries<string>(map?.data ?? {})) {
      files.set(`${mountPath}/${key}`, text);
    }
  }
  return { args, env, files };
}
