/** Holds a file open as other programs do. `Deno.open` would let other programs rename and remove it. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";

/** What each program does, and what it lets others do: Excel only read, an ordinary reader also write. */
const HOLDERS = {
  excel: { access: 0xc000_0000, sharing: 1 },
  reader: { access: 0x8000_0000, sharing: 3 },
} as const;
const OPEN_EXISTING = 3;
const INVALID_HANDLE = -1n;

/** Works only on Windows. */
export function holdOpen(path: string, holder: keyof typeof HOLDERS = "excel"): Disposable {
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
    HOLDERS[holder].access,
    HOLDERS[holder].sharing,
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
