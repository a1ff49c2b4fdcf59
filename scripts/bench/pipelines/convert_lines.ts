/** The loop of the plain scripts that show the least that a job costs on Deno. */

type Conversion<Parsed> = {
  readonly input: string;
  readonly output: string;
  /** Returns the record to write, or undefined to drop it. */
  readonly step: (record: Parsed) => object | undefined;
  readonly syncsEachWrite: boolean;
};

const READ_BYTES = 256 * 1_024;

export function convertLines<Parsed>(conversion: Conversion<Parsed>): void {
  const { input, output, step, syncsEachWrite } = conversion;
  using from = Deno.openSync(input);
  using to = Deno.openSync(output, { write: true, create: true });
  const buffer = new Uint8Array(READ_BYTES);
  const decoder = new TextDecoder();
  const encoder = new TextEncoder();
  let rest = "";
  for (let size; (size = from.readSync(buffer)) !== null;) {
    const lines = (rest + decoder.decode(buffer.subarray(0, size), { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    let text = "";
    for (const line of lines) {
      const result = step(JSON.parse(line));
      if (result !== undefined) text += `${JSON.stringify(result)}\n`;
    }
    const bytes = encoder.encode(text);
    for (let at = 0; at < bytes.length;) at += to.writeSync(bytes.subarray(at));
    if (syncsEachWrite) to.syncDataSync();
  }
}
