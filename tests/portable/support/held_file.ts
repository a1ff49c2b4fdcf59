/** Holds a file open as Excel does. `Deno.open` would let other programs rename and remove it. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";

const GENERIC_READ_WRITE = 0xc000_0000;
const FILE_SHARE_READ = 1;
const OPEN_EXISTING = 3;
const INVALID_HANDLE = -1n;

/** Works only on Windows. */
export function holdOpen(path: string): Disposable {
  const kernel = Deno.dlopen("kernel32.dll", {
    CreateFileW: {
      parameters: ["buffer", "u32", "u32", "pointer", "u32", "u32", "pointer"],
      result: "i64",
    },
    CloseHandle: { parameters: ["i64"], result: "i32" },
  });
  const { CreateFileW, CloseHandle } = kernel.symbols;
  const name = Uint8Array.from(Buffer.from(`${path}\0`, "utf16le"));
  const handle = CreateFileW(
    name,
    GENERIC_READ_WRITE,
    FILE_SHARE_READ,
    null,
    OPEN_EXISTING,
    0,
    null,
  );
  assert.notEqual(handle, INVALID_HANDLE, `cannot open ${path}`);
  return {
    [Symbol.dispose](): void {
      CloseHandle(handle);
      kernel.close();
    },
  };
}
