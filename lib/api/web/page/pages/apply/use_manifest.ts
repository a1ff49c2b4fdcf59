import { useEffect, useState } from "preact/hooks";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";

export type StoredManifest = {
  /** Empty for a new pipeline or job. */
  readonly current: string;
  /** The version of `current` by the id of its job, so that an edit undoes no other one. */
  readonly versions: Readonly<Record<string, number>>;
};

type Loaded = { readonly stored?: StoredManifest; readonly error: string };

/** Loads the manifest of a pipeline or job. A new one has the id "". */
export function useManifest(id: string, isJob: boolean): Loaded {
  const [loaded, setLoaded] = useState<Loaded>({ error: "" });
  useEffect(() => {
    if (id === "") return setLoaded({ stored: { current: "", versions: {} }, error: "" });
    setLoaded({ error: "" });
    load(id, isJob).then(setLoaded, (error) => setLoaded({ error: messageOf(error) }));
  }, [id, isJob]);
  return loaded;
}

async function load(id: string, isJob: boolean): Promise<Loaded> {
  const { manifest, version }: { manifest: string | null; version?: number } = isJob
    ? await call("GET /api/jobs/{id}/manifest", { id })
    : await call("GET /api/pipelines/{id}/manifest", { id });
  if (manifest === null) return { error: "A manifest can't express it. Use the gRPC interface." };
  const versions = version === undefined ? {} : { [id]: version };
  return { stored: { current: manifest.trimEnd(), versions }, error: "" };
}
