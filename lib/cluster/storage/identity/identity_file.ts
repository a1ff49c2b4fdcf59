import {
  FatalError,
  type Incarnation,
  type NodeId,
  type Term,
  tryParseJson,
} from "../../../base/mod.ts";
import { decodeVersioned, DIRECTORY_FORMAT, encodeChecksummed } from "../files/checksummed_json.ts";
import { replaceFile, replaceFileInBackground } from "../files/replace_file.ts";
import type { Identity, IdentityStore } from "./identity_store.ts";

/**
 * Stores the identity in a JSON file. Because it is separate from the database, it reveals if the
 * database was lost.
 */
export class IdentityFile implements IdentityStore {
  #format: number;
  /** The term being saved, with those that have come meanwhile. */
  #saving: Promise<void> | undefined;

  private constructor(
    private readonly path: string,
    private identity: Identity,
    format = DIRECTORY_FORMAT,
  ) {
    this.#format = format;
  }

  /** Returns undefined if the file does not exist. Throws FatalError if it cannot be read. */
  static load(path: string): IdentityFile | undefined {
    let content: string;
    try {
      content = Deno.readTextFileSync(path);
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return undefined;
      throw new FatalError(`cannot read ${path}: ${error}`);
    }
    const { format, value } = decodeVersioned<Identity>(
      "identity",
      // The checksum check rejects a file that is not JSON.
      tryParseJson(content),
      path,
      DIRECTORY_FORMAT,
    );
    const { clusterId, agreed, ...rest } = value;
    return new IdentityFile(path, { ...rest, clusterId, agreed }, format);
  }

  static create(
    path: string,
    nodeId: NodeId,
    incarnation: Incarnation,
    role: Pick<Identity, "isWorker"> = {},
  ): IdentityFile {
    const file = new IdentityFile(path, {
      nodeId,
      incarnation,
      clusterId: undefined,
      agreed: undefined,
      term: 0,
    });
    file.update(role);
    return file;
  }

  get(): Identity {
    return this.identity;
  }

  /** The format of the data directory. */
  get format(): number {
    return this.#format;
  }

  /** Call before the node starts. From then on, releases up to 0.2.0 refuse the directory. */
  raiseFormat(): void {
    replaceFile(this.path, encode(this.identity, DIRECTORY_FORMAT));
    this.#format = DIRECTORY_FORMAT;
  }

  update(change: Partial<Identity>): void {
    const next = { ...this.identity, ...change };
    replaceFile(this.path, encode(next, this.#format));
    this.identity = next;
  }

  saveTerm(term: Term): Promise<void> {
    this.identity = { ...this.identity, term };
    return this.#saving ??= this.#save().finally(() => this.#saving = undefined);
  }

  async #save(): Promise<void> {
    let saved: Identity | undefined;
    while (saved !== this.identity) {
      saved = this.identity;
      await replaceFileInBackground(this.path, encode(saved, this.#format));
    }
  }
}

function encode(identity: Identity, format: number): string {
  return `${JSON.stringify(encodeChecksummed("identity", identity, format))}\n`;
}
