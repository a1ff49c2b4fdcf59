import assert from "node:assert/strict";
import { BACKUP_LIMITS, concatBytes } from "../../../base/mod.ts";
import { BackupFiles } from "./backup_files.ts";

async function withFiles(
  body: (files: BackupFiles, disk: { freeBytes: number }, dir: string) => Promise<void>,
): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-backups-" });
  const disk = { freeBytes: Infinity };
  try {
    await body(new BackupFiles(`${dir}/backups`, (bytes) => bytes <= disk.freeBytes), disk, dir);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

const bytesOf = (text: string) => ReadableStream.from([new TextEncoder().encode(text)]);

Deno.test("backups are kept under any id until they are removed", () =>
  withFiles(async (files) => {
    assert.deepEqual(await files.list(), []);
    for (const id of ["a", "../b/ä", "."]) {
      assert.equal(
        await files.write(id, bytesOf(`content of ${id}`)),
        concatBytes([
          new TextEncoder().encode(`content of ${id}`),
        ]).length,
      );
      const content = concatBytes(await Array.fromAsync(files.read(id)));
      assert.equal(new TextDecoder().decode(content), `content of ${id}`);
    }
    assert.deepEqual((await files.list()).map(({ id }) => id), [".", "../b/ä", "a"]);
    await assert.rejects(files.write("a", bytesOf("")), { code: "already_exists" });
    assert.equal(await files.remove("a"), true);
    assert.equal(await files.remove("a"), false);
    await assert.rejects(Array.fromAsync(files.read("a")), { code: "not_found" });
  }));

Deno.test("the number of backups is limited, including those in progress", () =>
  withFiles(async (files) => {
    const { stored } = BACKUP_LIMITS;
    for (let i = 1; i < stored; i++) await files.write(`${i}`, bytesOf("x"));
    const upload = new TransformStream<Uint8Array, Uint8Array>();
    const last = files.write("last", upload.readable);
    const refusal = { code: "resource_exhausted", message: /limit of 16 snapshots/ };
    await assert.rejects(files.write("more", bytesOf("x")), refusal);
    await upload.writable.close();
    await last;
    await assert.rejects(files.write("more", bytesOf("x")), refusal);
  }));

Deno.test("a backup that would fill the disk leaves nothing behind", () =>
  withFiles(async (files, disk, dir) => {
    disk.freeBytes = 3;
    await assert.rejects(files.write("a", bytesOf("1234")), { code: "resource_exhausted" });
    assert.deepEqual(await Array.fromAsync(Deno.readDir(`${dir}/backups`)), []);
    await files.write("a", bytesOf("123"));
  }));
