/** Linux drops datagrams while the buffer of their socket is full, and counts them only in these tables. */
const PATHS = ["/proc/self/net/udp", "/proc/self/net/udp6"];

const tables: Deno.FsFile[] = [];

/** Call it before permissions are revoked, since Deno guards /proc. */
export function openUdpTables(): void {
  if (Deno.permissions.querySync({ name: "ffi" }).state !== "granted") return;
  for (const path of PATHS) {
    try {
      tables.push(Deno.openSync(path));
    } catch {
      // The system is not Linux, or has no IPv6.
    }
  }
}

/** Returns the dropped datagrams of each socket on the port, by its inode. */
export function readUdpDrops(port: number): ReadonlyMap<string, number> {
  const ending = `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const rows = tables.flatMap((table) => readText(table).split("\n"))
    .map((line) => line.trim().split(/ +/))
    .filter(([, address]) => address?.endsWith(ending));
  return new Map(rows.map((row) => [row[9] ?? "", Number(row[12] ?? 0)]));
}

function readText(file: Deno.FsFile): string {
  const bytes = new Uint8Array(4_096);
  let text = "";
  file.seekSync(0, Deno.SeekMode.Start);
  for (let count; (count = file.readSync(bytes));) {
    text += new TextDecoder().decode(bytes.subarray(0, count));
  }
  return text;
}
