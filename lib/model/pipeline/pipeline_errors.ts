import {
  type Endpoint,
  type FieldError,
  hasControlCharacter,
  PIPELINE_LIMITS,
  REQUEST_LIMITS,
} from "../../base/mod.ts";

const UTF8 = new TextEncoder();

/** Validation errors of one pipeline, and checks for common kinds of fields. */
export class PipelineErrors {
  readonly #errors: FieldError[] = [];
  #unlistedCount = 0;

  add(path: string, message: string): void {
    if (this.#errors.length < PIPELINE_LIMITS.errors) this.#errors.push({ path, message });
    else this.#unlistedCount++;
  }

  /** Errors in the order they were added. Above the limit, a last error at `root` has the number. */
  list(root: string): FieldError[] {
    if (this.#unlistedCount === 0) return this.#errors;
    return [...this.#errors, { path: root, message: `has ${this.#unlistedCount} more errors` }];
  }

  /** 1 to 256 bytes of UTF-8 without control characters. */
  checkId(path: string, id: string): void {
    if (id === "") this.add(path, "is missing");
    else this.checkName(path, id);
  }

  /** Like `checkId`, but may be empty. */
  checkName(path: string, name: string): void {
    if (hasControlCharacter(name)) this.add(path, "contains a control character");
    this.checkString(path, name, REQUEST_LIMITS.idBytes);
  }

  checkString(path: string, value: string, maxBytes: number = REQUEST_LIMITS.textBytes): void {
    if (!value.isWellFormed()) return this.add(path, "is not well-formed Unicode");
    // A UTF-16 unit takes at most three bytes of UTF-8, so short strings need not be encoded.
    if (value.length * 3 <= maxBytes) return;
    const byteCount = UTF8.encode(value).length;
    if (byteCount > maxBytes) this.add(path, `is ${byteCount} bytes, the limit is ${maxBytes}`);
  }

  checkMap(
    path: string,
    map: ReadonlyMap<string, string>,
    limits: { readonly entries: number; readonly valueBytes: number },
  ): void {
    if (!this.checkCount(path, map.size, limits.entries)) return;
    for (const [key, value] of map) {
      const entryPath = `${path}[${quote(key)}]`;
      this.checkId(entryPath, key);
      this.checkString(entryPath, value, limits.valueBytes);
    }
  }

  /** Returns false, and adds an error, if `count` exceeds `limit`. */
  checkCount(path: string, count: number, limit: number): boolean {
    if (count <= limit) return true;
    this.add(path, `has ${count} entries, the limit is ${limit}`);
    return false;
  }

  checkInteger(path: string, value: number, min: number, max: number): void {
    if (Number.isInteger(value) && value >= min && value <= max) return;
    this.add(path, `must be ${min} to ${max}, got ${value}`);
  }

  checkEndpoint(path: string, { host, port }: Endpoint): void {
    if (host === "") this.add(`${path}.host`, "is missing");
    this.checkString(`${path}.host`, host, REQUEST_LIMITS.hostBytes);
    if (/\s/.test(host) || hasControlCharacter(host)) {
      this.add(`${path}.host`, "contains white space or a control character");
    }
    this.checkInteger(`${path}.port`, port, 1, REQUEST_LIMITS.portMax);
  }
}

/** Quotes and truncates user input for a message. */
export function quote(value: string): string {
  return JSON.stringify(value.length > 64 ? `${value.slice(0, 64)}…` : value);
}
