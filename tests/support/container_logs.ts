/** Files as Docker writes them. */

export const LOG_TIME = "2026-12-31T18:00:00.123456789Z";
export const ENVIRONMENT_VALUE = "value-of-the-environment";

/** The entries of one line, which is cut after each 16 KiB. */
export function dockerEntries(line: string, stream = "stdout"): string[] {
  const attrs = { TOKEN: ENVIRONMENT_VALUE };
  return `${line}\n`.match(/[^]{1,16384}/g)!
    .map((log) => `${JSON.stringify({ log, stream, attrs, time: LOG_TIME })}\n`);
}

/** Returns the path of its log. */
export async function addContainer(
  root: string,
  id: string,
  entries: readonly string[],
): Promise<string> {
  const Config = { Env: [`TOKEN=${ENVIRONMENT_VALUE}`], Image: "shop:1", Labels: { team: "a" } };
  const log = `${root}/${id}/${id}-json.log`;
  await Deno.mkdir(`${root}/${id}`, { recursive: true });
  await Deno.writeTextFile(
    `${root}/${id}/config.v2.json`,
    JSON.stringify({ Config, Name: "/shop" }),
  );
  await Deno.writeTextFile(log, entries.join(""));
  return log;
}

/** Uses `ls`, since Deno guards /proc. */
export function countOpenLogs(pid: number): number {
  const { stdout } = new Deno.Command("ls", { args: ["-l", `/proc/${pid}/fd`] }).outputSync();
  return new TextDecoder().decode(stdout).match(/-json\.log/g)?.length ?? 0;
}
