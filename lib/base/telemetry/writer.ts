/** For example `Deno.stdout`. */
export type SyncWriter = { writeSync(bytes: Uint8Array): number };

/** Returns a function that writes lines. Write errors, such as a closed pipe, are ignored. */
export function lineWriter(
  target: SyncWriter,
  onClosed: () => void = () => {},
): (line: string) => void {
  const encoder = new TextEncoder();
  return (line) => {
    let remaining = encoder.encode(line);
    try {
      while (remaining.length > 0) {
        const written = target.writeSync(remaining);
        if (written <= 0) return;
        remaining = remaining.subarray(written);
      }
    } catch (error) {
      if (error instanceof Deno.errors.BrokenPipe) onClosed();
    }
  };
}
