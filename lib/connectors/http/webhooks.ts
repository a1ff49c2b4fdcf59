/** What the `http` source reads of a request besides JSON: forms, headers and parameters. */
import { Buffer } from "node:buffer";
import {
  decoderFor,
  decodeText,
  type EncodingChoice,
  NO_BYTES,
  STEP_LIMITS,
  type Work,
} from "../../base/mod.ts";
import type { Slices } from "../../steps/in_slices.ts";
import type { HttpRequest } from "../../steps/step.ts";
import { chooseEncoding, RequestError, toRequestError, toUtf8 } from "./body.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

/** The named headers and parameters that the request has. Throws RequestError. */
export function metadataOf(
  names: { readonly headers: readonly string[]; readonly query: readonly string[] },
  { headers, query = "" }: HttpRequest,
): Map<string, string> {
  const metadata = new Map<string, string>();
  for (const name of names.headers.map((it) => it.toLowerCase())) {
    if (Object.hasOwn(headers, name)) metadata.set(name, headers[name] ?? "");
  }
  const parameters = new URLSearchParams(query);
  for (const name of names.query) {
    if (parameters.has(name)) metadata.set(name, parameters.getAll(name).join(", "));
  }
  const [bytes, limit] = [
    Buffer.byteLength([...metadata.values()].join("")),
    HTTP_STEP_LIMITS.metadataBytes,
  ];
  if (bytes <= limit) return metadata;
  throw new RequestError(
    431,
    `the values of ${[...metadata.keys()].join(", ")} are ${bytes} bytes; the limit is ${limit}`,
  );
}

/** The fields of a form as a JSON object; undefined for another body. Throws RequestError. */
export async function readForm(
  body: Uint8Array,
  contentType: string,
  encoding: string | undefined,
  slices: Slices,
): Promise<Uint8Array | undefined> {
  const isEncoded = /^\s*application\/x-www-form-urlencoded/i.test(contentType);
  if (!isEncoded && !/^\s*multipart\/form-data/i.test(contentType)) return undefined;
  const text = Buffer.from(body).toString("latin1");
  // `curl -d` sends JSON as a form.
  if (/^\s*([[{]|$)/.test(text)) return undefined;
  const choice = chooseEncoding(body, contentType, encoding);
  const values = new Map<string, string[]>();
  for (
    const [name, value] of isEncoded
      ? await slices.run(decodePairs(text, choice))
      : await decodeParts(body, contentType, choice)
  ) {
    values.set(name, values.get(name) ?? []).get(name)?.push(value);
  }
  const fields = Array.from(
    values,
    ([name, all]) => `${JSON.stringify(name)}:${JSON.stringify(all.length > 1 ? all : all[0])}`,
  );
  return Buffer.from(`{${fields.join(",")}}`);
}

/** `URLSearchParams` would replace what is not UTF-8. */
function* decodePairs(text: string, choice: EncodingChoice): Work<[string, string][]> {
  const pairs = text.trim().split("&", HTTP_STEP_LIMITS.formFields + 1);
  if (pairs.length > HTTP_STEP_LIMITS.formFields) throw tooManyFields();
  try {
    const decoder = decoderFor(NO_BYTES, choice);
    const decoded: [string, string][] = [];
    for (const pair of pairs.filter((it) => it !== "")) {
      const end = `${pair}=`.indexOf("=");
      decoded.push([
        decodeText(yield* unescapeBytes(pair.slice(0, end)), decoder),
        decodeText(yield* unescapeBytes(pair.slice(end + 1)), decoder),
      ]);
      yield;
    }
    return decoded;
  } catch (error) {
    throw toRequestError(error);
  }
}

function* unescapeBytes(text: string): Work<Uint8Array> {
  const parts: Uint8Array[] = [];
  for (let start = 0; start < text.length;) {
    let end = start + STEP_LIMITS.unpausedChars;
    // A part does not end within an escape.
    if (text[end - 1] === "%") end -= 1;
    else if (text[end - 2] === "%") end -= 2;
    const plain = text.slice(start, end).replaceAll("+", " ").replaceAll(
      /%([\da-f]{2})/gi,
      (_, hex) => String.fromCharCode(parseInt(hex, 16)),
    );
    parts.push(Buffer.from(plain, "latin1"));
    start = end;
    yield;
  }
  return Buffer.concat(parts);
}

/** `formData` would replace what is not UTF-8. */
async function decodeParts(
  body: Uint8Array,
  contentType: string,
  choice: EncodingChoice,
): Promise<[string, string][]> {
  // A file is refused as a file, before its bytes are refused as text.
  const parts = await readParts(body, contentType);
  const converted = toUtf8(body, choice);
  return converted === body ? parts : await readParts(converted, contentType);
}

async function readParts(body: Uint8Array, contentType: string): Promise<[string, string][]> {
  const response = new Response(body as Uint8Array<ArrayBuffer>, {
    headers: { "content-type": contentType },
  });
  const parts = [...await response.formData().catch(() => [])];
  if (parts.length === 0) {
    throw new RequestError(
      400,
      "the body is not a multipart form with the boundary of its Content-Type",
    );
  }
  if (parts.length > HTTP_STEP_LIMITS.formFields) throw tooManyFields();
  return parts.map(([name, value]) => {
    if (typeof value === "string") return [name, value];
    throw new RequestError(
      415,
      `the field ${JSON.stringify(name)} is a file; send only text fields`,
    );
  });
}

function tooManyFields(): RequestError {
  return new RequestError(413, `the form has more than ${HTTP_STEP_LIMITS.formFields} fields`);
}
