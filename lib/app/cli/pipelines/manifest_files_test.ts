import assert from "node:assert/strict";
import { needs } from "../../../../tests/support/needs/mod.ts";
import { MANIFEST_LIMITS } from "../../../base/mod.ts";
import { readManifestFiles } from "./manifest_files.ts";
import { formatManifestError } from "../../../model/manifest/mod.ts";
import { withFiles } from "../fixtures_test.ts";

Deno.test("directories are read recursively, sorted by name", () =>
  withFiles({
    "b.yaml": "b",
    "a.yml": "a",
    "notes.txt": "",
    ".hidden.yaml": "",
    "z/c.yaml": "c",
    "d/e/f.yaml": "f",
  }, (dir) => {
    const names = (...paths: string[]) =>
      readManifestFiles(paths).files.map(({ name }) => name.slice(dir.length + 1));
    assert.deepEqual(names(dir), ["a.yml", "b.yaml", "d/e/f.yaml", "z/c.yaml"]);
    assert.deepEqual(names(`${dir}/z`, `${dir}/b.yaml`, `${dir}/b.yaml`), ["z/c.yaml", "b.yaml"]);
    assert.deepEqual(readManifestFiles([`${dir}/notes.txt`]).files.map(({ content }) => content), [
      "",
    ]);
    return Promise.resolve();
  }));

Deno.test("a file that PowerShell has written is read as UTF-16", () =>
  withFiles({}, async (dir) => {
    const path = `${dir}/a.yaml`;
    await Deno.writeFile(path, Uint8Array.of(0xff, 0xfe, 0x61, 0, 0x3a, 0));
    assert.deepEqual(readManifestFiles([path]).files.map(({ content }) => content), ["a:"]);
  }));

Deno.test("unreadable files are reported together", () =>
  withFiles({ "x/readme.md": "", "bad.yaml": "" }, async (dir) => {
    const of = (path: string) => () => readManifestFiles([path]);
    assert.throws(of(`${dir}/nope`), { message: `${dir}/nope: no such file or directory` });
    assert.throws(of(`${dir}/x`), {
      message: `${dir}/x: no .yaml or .yml files in this directory`,
    });
    await Deno.writeFile(`${dir}/bad.yaml`, new Uint8Array([0x61, 0xff]));
    await Deno.writeTextFile(`${dir}/huge.yaml`, "#".repeat(MANIFEST_LIMITS.fileBytes + 1));
    await Deno.writeTextFile(`${dir}/valid.yaml`, "");
    const { files, errors } = readManifestFiles([dir]);
    assert.deepEqual(files, [{ name: `${dir}/valid.yaml`, content: "" }]);
    assert.deepEqual(errors.map(formatManifestError), [
      `${dir}/bad.yaml: is not valid UTF-8; save it in the encoding UTF-8`,
      `${dir}/huge.yaml: exceeds the limit of 1048576 bytes`,
    ]);
  }));

Deno.test("a file above the size limit is not read completely", () =>
  withFiles({ "a.yaml": "#".repeat(MANIFEST_LIMITS.fileBytes) }, async (dir) => {
    assert.equal(readManifestFiles([dir]).files[0]?.content.length, MANIFEST_LIMITS.fileBytes);
    const message = "exceeds the limit of 1048576 bytes";
    await Deno.writeTextFile(`${dir}/a.yaml`, "#", { append: true });
    assert.equal(readManifestFiles([dir]).errors[0]?.message, message);
    // A sparse file of 100 MB, and an endless device.
    await Deno.truncate(`${dir}/a.yaml`, 100_000_000);
    assert.equal(readManifestFiles([dir]).errors[0]?.message, message);
    await needs("posix-files");
    assert.equal(readManifestFiles(["/dev/zero"]).errors[0]?.message, message);
  }));

Deno.test("the total size of all files is limited", () =>
  withFiles({}, async (dir) => {
    const full = MANIFEST_LIMITS.totalBytes / MANIFEST_LIMITS.fileBytes;
    for (let i = 0; i < full; i++) {
      await Deno.writeTextFile(`${dir}/${i}.yaml`, "#".repeat(MANIFEST_LIMITS.fileBytes));
    }
    assert.equal(readManifestFiles([dir]).files.length, full);
    await Deno.writeTextFile(`${dir}/x.yaml`, "#");
    assert.throws(() => readManifestFiles([dir]), {
      message:
        `${dir}/x.yaml: exceeds the limit of ${MANIFEST_LIMITS.totalBytes} bytes for all files`,
    });
  }));

Deno.test("the number of files is limited", () =>
  withFiles({}, async (dir) => {
    for (let i = 0; i < MANIFEST_LIMITS.files; i++) {
      await Deno.create(`${dir}/${i}.yaml`).then((f) => f.close());
    }
    assert.equal(readManifestFiles([dir]).files.length, MANIFEST_LIMITS.files);
    await Deno.writeTextFile(`${dir}/x.yaml`, "");
    assert.throws(() => readManifestFiles([dir]), {
      message: `exceeds the limit of ${MANIFEST_LIMITS.files} manifest files`,
    });
  }));
