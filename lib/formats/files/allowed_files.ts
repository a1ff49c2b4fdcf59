import { dirname, isBelow, join, refusePath, resolve } from "../../base/paths/mod.ts";
import { type FileAccess, type FileUse, PermanentError } from "../../steps/step.ts";
import { isSameEntry } from "./file_id.ts";
import { type FileState, isSameState, readState } from "./open_file.ts";
import { hasPrivateKey } from "./private_key.ts";
import { destinationOf, realPath } from "./real_path.ts";

export type AllowedFolders = {
  /** Steps may use the files below these folders. `all` includes every drive and share. */
  readonly folders: readonly string[] | "all";
  /** Steps may not use the files below this folder, even if it is below another. */
  readonly dataDir: string | undefined;
  /** The folder of `--pipelines`. Steps may use its files, except for the manifests. */
  readonly pipelinesDir?: string;
  /** Files with settings or credentials of the node. */
  readonly credentials?: readonly string[];
  /** The node's key and CA. A private key beside them can be that of the CA. */
  readonly trustFiles?: readonly string[];
};

/** Where the paths of `AllowedFolders` lead now. */
type Destinations = {
  readonly dataDir: string | undefined;
  readonly pipelinesDir: string | undefined;
  readonly folders: readonly string[];
  readonly credentials: readonly string[];
};

const MANIFEST = /\.ya?ml$/i;

const STREAM = /^\/dev\/(std(in|out|err)|fd\/\d+)$/;

function streamRefusal(use: FileUse): string {
  const remedy = use === "write"
    ? "to print records, use the sink stdout"
    : use === "read"
    ? `only the file source of once reads a pipe, with the path "-"`
    : "name a file";
  return `is not a regular file; ${remedy}`;
}

function isInFolder(real: string, folder: string): Promise<boolean> {
  if (isBelow(real, folder)) return Promise.resolve(true);
  return isSameEntry(real.split("/", folder.split("/").length).join("/"), folder);
}

async function includesEntry(paths: readonly string[], real: string): Promise<boolean> {
  return (await Promise.all(paths.map((path) => isSameEntry(path, real)))).includes(true);
}

/** Follows symbolic links, so that a link cannot lead out of the allowed folders. */
export class AllowedFiles implements FileAccess {
  /** The symbolic links among the manifests, while their folder is in this state. */
  #links: { readonly state: FileState | undefined; readonly paths: string[] } | undefined;

  constructor(private readonly allowed: AllowedFolders) {}

  async resolve(path: string, use: FileUse = "read"): Promise<string> {
    if (STREAM.test(resolve(path))) throw new PermanentError(`${path} ${streamRefusal(use)}`);
    const unusable = refusePath(path);
    if (unusable !== undefined) throw new PermanentError(`${path} ${unusable}; use another name`);
    // Deno refuses to resolve these, and advises a flag.
    const [real, own] = await Promise.all([
      isBelow(resolve(path), "/proc") ? resolve(path) : realPath(path),
      this.#findOwn(),
    ]);
    const refusal = await this.#checkPlace(real, own) ??
      (use === "list" ? undefined : await this.#checkFile(real, use, own));
    if (refusal !== undefined) throw new PermanentError(`${path} ${refusal}`);
    return real;
  }

  /** Resolved for every check, since links can change. Concurrent system calls take less time. */
  async #findOwn(): Promise<Destinations> {
    const { allowed } = this;
    const [dataDir, pipelinesDir, folders, credentials] = await Promise.all([
      allowed.dataDir ? destinationOf(allowed.dataDir) : undefined,
      allowed.pipelinesDir ? destinationOf(allowed.pipelinesDir) : undefined,
      Promise.all((allowed.folders === "all" ? [] : allowed.folders).map(destinationOf)),
      Promise.all((allowed.credentials ?? []).map(destinationOf)),
    ]);
    return { dataDir, pipelinesDir, folders, credentials };
  }

  async #checkPlace(real: string, own: Destinations): Promise<string | undefined> {
    const { folders } = this.allowed;
    if (isBelow(real, "/proc")) return "is in /proc, which steps may not use";
    if (own.dataDir !== undefined && await isInFolder(real, own.dataDir)) {
      return "is in the data directory, which steps may not use";
    }
    if (folders === "all" || own.folders.some((folder) => isBelow(real, folder))) return undefined;
    return `is outside of the folders that steps may use (${folders.join(", ") || "none"}); ` +
      "add its folder to steps.paths in the node's settings";
  }

  async #checkFile(real: string, use: FileUse, own: Destinations): Promise<string | undefined> {
    const [info, isManifest] = await Promise.all([
      Deno.stat(real).catch(() => undefined),
      this.#isManifest(real, own.pipelinesDir),
    ]);
    if (info?.isDirectory) {
      const remedy = use === "read" ? "its files with a pattern such as *.jsonl" : "a file";
      return `is a folder; name ${remedy}`;
    }
    if (info?.isFile === false) return "is not a regular file";
    if (await this.#isCredential(real, info, own)) {
      return "has credentials of the node, which steps may not use";
    }
    if (isManifest) {
      return "is a manifest of --pipelines, which steps may not use; use another folder";
    }
    // Closing a database would release the locks that SQLite holds on it. SQLite refuses a key itself.
    if (info === undefined || use === "database") return undefined;
    if (use === "tls" && !await this.#isBesideTrustFile(real)) return undefined;
    // The step reports a file that cannot be opened.
    if (!await hasPrivateKey(real, info.size).catch(() => false)) return undefined;
    return use === "tls"
      ? "is a private key beside the key or CA of the node, which steps may not use; move it to another folder"
      : "has a private key, which steps may use only as the key of a TLS client";
  }

  async #isCredential(
    real: string,
    info: Deno.FileInfo | undefined,
    own: Destinations,
  ): Promise<boolean> {
    for (const credential of own.credentials) {
      const isKeyBeside = [real, credential].every((one) => /\.key$/i.test(one)) &&
        await isSameEntry(dirname(real), dirname(credential));
      if (isKeyBeside || await isSameEntry(real, credential)) return true;
      if ((info?.nlink ?? 1) === 1) continue;
      const linked = await Deno.stat(credential).catch(() => undefined);
      if (linked?.ino === info?.ino && linked?.dev === info?.dev) return true;
    }
    return false;
  }

  async #isBesideTrustFile(real: string): Promise<boolean> {
    for (const file of this.allowed.trustFiles ?? []) {
      const folders = [dirname(await destinationOf(file)), await destinationOf(dirname(file))];
      if (await includesEntry(folders, dirname(real))) return true;
    }
    return false;
  }

  async #isManifest(real: string, folder: string | undefined): Promise<boolean> {
    if (folder === undefined) return false;
    if (MANIFEST.test(real) && await isSameEntry(dirname(real), folder)) return true;
    const links = await this.#listLinks(folder).catch(() => []);
    return await includesEntry([folder, ...await Promise.all(links.map(destinationOf))], real);
  }

  async #listLinks(folder: string): Promise<readonly string[]> {
    const state = await readState(folder);
    if (this.#links && isSameState(this.#links.state, state)) return this.#links.paths;
    const paths = (await Array.fromAsync(Deno.readDir(folder)))
      .filter(({ name, isSymlink }) => isSymlink && MANIFEST.test(name))
      .map(({ name }) => join(folder, name));
    this.#links = { state, paths };
    return paths;
  }
}
