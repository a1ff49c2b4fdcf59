import { lookup } from "node:dns/promises";
import { rmSync } from "node:fs";
import { FatalError, messageOf } from "../mod.ts";
import { join } from "../paths/mod.ts";
import { makePrivateFolder, PRIVATE_FILE_MODE } from "../private_files/mod.ts";
import { randomHex } from "../system.ts";
import { type Environment, findOwnerFolder, tokenPathOf } from "./locations.ts";

const SECRET_BYTES = 32;
const REMEDY =
  "set XDG_STATE_HOME to a folder of this user, or protect the node: see `help security`";

/** The secrets by which a node recognizes its user where sockets do not tell. Methods throw FatalError. */
export class OwnerFiles {
  /** New at each start, so that it is worthless to a program that takes the port afterwards. */
  readonly token: string = randomHex(SECRET_BYTES);
  readonly #folder: string;
  #tokenPath: string | undefined;

  constructor(env: Environment) {
    const folder = findOwnerFolder(env);
    if (folder === undefined) throw new FatalError(`the user has no home folder; ${REMEDY}`);
    this.#folder = folder;
    this.#write(() => makePrivateFolder(folder));
  }

  /** Undefined before `publishToken`. */
  get tokenPath(): string | undefined {
    return this.#tokenPath;
  }

  get secretPath(): string {
    return join(this.#folder, "cluster.secret");
  }

  /** Writes the token for commands. Call it once the node has the port. */
  async publishToken(host: string, port: number): Promise<void> {
    const path = tokenPathOf(this.#folder, (await lookup(host)).address, port);
    this.#write(() => Deno.writeTextFileSync(path, `${this.token}\n`, { mode: PRIVATE_FILE_MODE }));
    this.#tokenPath = path;
  }

  /** Call it while the node still has the port: afterwards the file can be that of the next node. */
  withdrawToken(): void {
    if (this.#tokenPath !== undefined) rmSync(this.#tokenPath, { force: true });
  }

  /** Returns the secret that all nodes of this user share. The first node creates it. */
  openClusterSecret(): string {
    const draft = `${this.secretPath}.${randomHex(8)}`;
    return this.#write(() => {
      Deno.writeTextFileSync(draft, randomHex(SECRET_BYTES), { mode: PRIVATE_FILE_MODE });
      try {
        // Nodes can start together. A link appears with its whole content, and replaces no file.
        Deno.linkSync(draft, this.secretPath);
      } catch (error) {
        if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
      } finally {
        Deno.removeSync(draft);
      }
      const secret = Deno.readTextFileSync(this.secretPath);
      if (secret.length === 2 * SECRET_BYTES) return secret;
      throw new FatalError(
        `${this.secretPath} is damaged; delete it, and restart this user's nodes`,
      );
    });
  }

  #write<T>(action: () => T): T {
    try {
      return action();
    } catch (error) {
      if (error instanceof FatalError) throw error;
      throw new FatalError(`cannot write to ${this.#folder}: ${messageOf(error)}; ${REMEDY}`);
    }
  }
}
