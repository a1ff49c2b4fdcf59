import type { TcpEnds } from "../auth/mod.ts";
import { formatEndpoint, parseRow, type SocketRow } from "./socket_row.ts";

const IPV4_TABLE = "/proc/self/net/tcp";
const IPV6_TABLE = "/proc/self/net/tcp6";
const ROOT = 0;
const CHUNK_BYTES = 65_536;
/** A table is read in pieces, so a read can skip a row while other sockets close. */
const READ_ATTEMPTS = 3;

type Table = Pick<Deno.FsFile, "seekSync" | "readSync">;

/** Call it before permissions are revoked, since Deno guards /proc. Returns undefined if the system has no such tables. */
export function openSocketOwners(): SocketOwners | undefined {
  if (Deno.build.os !== "linux") return undefined;
  if (Deno.permissions.querySync({ name: "ffi" }).state !== "granted") return undefined;
  const tables = [IPV4_TABLE, IPV6_TABLE].flatMap((path) => {
    try {
      return Deno.openSync(path);
    } catch {
      // The system has no IPv6, or hides /proc.
      return [];
    }
  });
  return tables.length === 0 ? undefined : new SocketOwners(tables, Deno.uid() ?? ROOT);
}

/** Finds the users of TCP sockets in the tables of Linux. A lookup reads every socket of the machine. */
export class SocketOwners {
  readonly #known = new WeakMap<TcpEnds, boolean>();

  constructor(private readonly tables: readonly Table[], private readonly ownUid: number) {}

  /** Whether the client of an accepted connection is this user or root. False if its socket is closed. */
  isOwnClient(ends: TcpEnds): boolean {
    return this.#known.getOrInsertComputed(ends, () => this.#isOwn(this.#findClient(ends)));
  }

  /** Whether a process of another user listens at the address that a connection has dialed. */
  isForeignServer({ remoteAddress = "", remotePort = 0 }: TcpEnds): boolean {
    const addresses = [remoteAddress, "0.0.0.0", "::"];
    const endpoints = addresses.flatMap((address) => formatEndpoint(address, remotePort));
    for (const table of this.tables) {
      for (const row of readRows(table)) {
        // Listening sockets come first.
        if (!row.isListening) break;
        if (endpoints.includes(row.local) && !this.#isOwn(row)) return true;
      }
    }
    return false;
  }

  #isOwn(row: SocketRow | undefined): boolean {
    return row !== undefined && (row.uid === this.ownUid || row.uid === ROOT);
  }

  #findClient(ends: TcpEnds): SocketRow | undefined {
    const { localAddress = "", localPort = 0, remoteAddress = "", remotePort = 0 } = ends;
    const client = formatEndpoint(remoteAddress, remotePort);
    const server = formatEndpoint(localAddress, localPort);
    for (let attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
      for (const table of this.tables) {
        for (const row of readRows(table)) {
          if (!client.includes(row.local) || !server.includes(row.remote)) continue;
          // The user of a closed socket reads as 0, which is root.
          return row.isOpen ? row : undefined;
        }
      }
    }
    return undefined;
  }
}

function* readRows(table: Table): Generator<SocketRow> {
  const bytes = new Uint8Array(CHUNK_BYTES);
  const decoder = new TextDecoder();
  let rest = "";
  table.seekSync(0, Deno.SeekMode.Start);
  for (let count; (count = table.readSync(bytes));) {
    const lines = (rest + decoder.decode(bytes.subarray(0, count))).split("\n");
    rest = lines.pop() ?? "";
    yield* lines.flatMap((line) => parseRow(line) ?? []);
  }
}
