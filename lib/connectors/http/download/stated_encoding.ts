/** Decides whether the charset of a response applies to its file. Many servers state one charset for all files. */
import { isAscii } from "node:buffer";
import type { ReadableFile } from "../../../formats/input.ts";
import { isEncoding } from "../../../steps/options/schema.ts";
import type { StepStatus } from "../../../steps/step.ts";
import type { Answered } from "./request_file.ts";

const READ_BYTES = 256 * 1_024;

/** Returns the stated charset if the content is text that is not UTF-8. */
export async function findStatedEncoding(
  content: ReadableFile,
  { response: { headers }, url: { host } }: Answered,
  status: StepStatus,
): Promise<string | undefined> {
  const type = headers.get("content-type") ?? "";
  const [, charset] = /charset="?((?!utf|us-ascii)[\w-]+)/i.exec(type) ?? [];
  if (charset === undefined || !isEncoding(charset)) return undefined;
  // Compressed files, binary formats and UTF-16 have NUL bytes.
  if ((await content.read(0, 1_024)).includes(0)) {
    const text =
      `${host} states the charset ${charset}; if lines are not UTF-8, set it as encoding`;
    status.report({
      kind: "warning",
      code: "format_doubtful",
      key: "charset",
      text,
      options: [["encoding", charset]],
    });
    return undefined;
  }
  if (await isMostlyUtf8(content)) return undefined;
  status.report({ kind: "note", text: `the file is read as ${charset}, which ${host} states` });
  return charset;
}

/** Judges the first part with other characters than ASCII. One damaged character does not change the encoding of all. */
async function isMostlyUtf8(content: ReadableFile): Promise<boolean> {
  for (let at = 0;; at += READ_BYTES) {
    // The overlap completes a character at the end of the part.
    const bytes = await content.read(at, READ_BYTES + 3);
    if (bytes.length === 0) return true;
    if (isAscii(bytes.subarray(0, READ_BYTES))) continue;
    const others = bytes.toString().replace(/\p{ASCII}+/gu, "");
    return others.replaceAll("\ufffd", "").length >= others.length / 2;
  }
}
