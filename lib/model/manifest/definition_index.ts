import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import { manifestKey, type ParsedManifest } from "./parse.ts";
import type { StepManifest } from "./schema.ts";
import type { YamlDocument } from "./yaml.ts";

export type StepKind = StepManifest["kind"];

export type ParsedStep = { readonly manifest: StepManifest; readonly document: YamlDocument };

/** The manifests of sources, transforms and sinks by kind, namespace and name. */
export class DefinitionIndex {
  readonly #byKey = new Map<string, ParsedStep>();

  /** `invalidKeys` are those of manifests with errors of their own. */
  constructor(manifests: readonly ParsedManifest[], readonly invalidKeys: ReadonlySet<string>) {
    for (const { manifest, document } of manifests) {
      if (manifest.kind === "Pipeline" || manifest.kind === "Job") continue;
      const { name, namespace } = manifest.metadata;
      this.#byKey.set(manifestKey(manifest.kind, namespace, name), { manifest, document });
    }
  }

  find(kind: StepKind, namespace: string, name: string): ParsedStep | undefined {
    return this.#byKey.get(manifestKey(kind, namespace, name));
  }

  /** Suggests a step for a name that was not found: "" or `; …`. */
  suggest(kind: StepKind, namespace: string, name: string): string {
    const manifests = [...this.#byKey.values()].map(({ manifest }) => manifest);
    const sameName = manifests.find((one) => one.metadata.name === name);
    if (sameName !== undefined && sameName.metadata.namespace === namespace) {
      return `; ${name} is a ${sameName.kind}`;
    }
    if (sameName !== undefined && sameName.kind === kind) {
      return `; it is in namespace ${sameName.metadata.namespace}`;
    }
    const candidates = manifests
      .filter((one) => one.kind === kind && one.metadata.namespace === namespace)
      .map((one) => one.metadata.name);
    return didYouMean(closestMatch(name, candidates));
  }
}
