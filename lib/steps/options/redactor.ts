import { type Message, percentDecoded, STEP_LIMITS } from "../../base/mod.ts";
import type { Fields, Logger } from "../../base/telemetry/mod.ts";
import type { Notice, StepStatus } from "../step.ts";
import { secretParts } from "./literal_secrets.ts";
import { base64Of, escapedFormsOf, formsOf, lettersOf } from "./secret_forms.ts";

/** Shorter texts occur in messages by chance. */
const MIN_SECRET_CHARS = 4;
/** Letters and digits in a row that count as a part of a value, and that do even if they spell words. */
const [PART_CHARS, WORDS_CHARS] = [8, 12];
const ISSUED_VALUES = 4;
/** A run of Base64, also with the escapes of JSON and URLs. */
const BASE64 = /(?:[A-Za-z\d+/]|\\\/|%2[BF]){4,}(?:=|%3D){0,2}/g;

/** Removes the values of references from messages: whole or in part, plain or encoded. */
export class Redactor {
  /** Also those that were replaced: they can still be valid. */
  readonly #values = new Set<string>();
  /** Apart from `#values`, which they would displace. */
  #issued: readonly string[] = [];
  readonly #names = new Map<string, string>();
  #secrets: string[] = [];
  #inBase64: string[] = [];
  /** Every `PART_CHARS` letters in a row of the forms of the values. */
  readonly #parts = new Set<string>();

  /** `name` replaces the whole value in place of `***`. */
  add(value: string, name?: string): void {
    if (name !== undefined) this.#names.set(value, name);
    const isKnown = this.#values.delete(value);
    this.#values.add(value);
    if (isKnown) return;
    const [oldest = ""] = this.#values;
    if (this.#values.size > STEP_LIMITS.redactedValues) {
      this.#values.delete(oldest);
      this.#names.delete(oldest);
    }
    this.#collectSecrets();
  }

  /** For a value that replaces the previous one soon, such as an access token. */
  addIssued(value: string): void {
    this.#issued = [...this.#issued, value].slice(-ISSUED_VALUES);
    this.#collectSecrets();
  }

  get #allValues(): string[] {
    return [...this.#values, ...this.#issued];
  }

  #collectSecrets(): void {
    const secrets = this.#allValues.flatMap(secretParts).filter(({ length }) =>
      length >= MIN_SECRET_CHARS
    );
    // The longest first, since one can contain another.
    this.#secrets = [...new Set(secrets.flatMap(escapedFormsOf))].sort((a, b) =>
      b.length - a.length
    );
    this.#inBase64 = this.#secrets.flatMap(base64Of);
    this.#parts.clear();
  }

  redact(message: string): string {
    if (this.#secrets.length === 0) return message;
    const rest = this.#secrets.reduce(
      (text, secret) => text.replaceAll(secret, () => this.#names.get(secret) ?? "***"),
      message,
    ).replaceAll(BASE64, (run) => {
      const plain = percentDecoded(run).replaceAll("\\", "");
      return this.#inBase64.some((it) => plain.includes(it)) ? "***" : run;
    });
    let [redacted, at] = ["", 0];
    for (const [start, end] of this.#findParts(rest)) {
      redacted += `${rest.slice(at, start)}***`;
      at = end;
    }
    return redacted + rest.slice(at);
  }

  /** The start and end of each. */
  *#findParts(message: string): Generator<readonly [number, number]> {
    const parts = this.#parts.size > 0 ? this.#parts : this.#collectParts();
    const { text, starts, ends } = lettersOf(message);
    const startsPart = (at: number) => parts.has(text.slice(at, at + PART_CHARS));
    for (let from = 0; from < text.length; from++) {
      if (!startsPart(from)) continue;
      let to = from + PART_CHARS;
      for (let at = from + 1; at < to; at++) if (startsPart(at)) to = at + PART_CHARS;
      const [start = 0, end = 0] = [starts[from], ends[to - 1]];
      const found = message.slice(start, end);
      const isWords = to - from < WORDS_CHARS && !/\d/.test(found) &&
        !(/.\p{Lu}/u.test(found) && this.#allValues.some((it) => it.includes(found)));
      if (!isWords) yield [start, end];
      from = to - 1;
    }
  }

  #collectParts(): ReadonlySet<string> {
    for (const form of new Set(this.#allValues.flatMap(formsOf))) {
      const { text } = lettersOf(form);
      for (let at = 0; at + PART_CHARS <= text.length; at++) {
        this.#parts.add(text.slice(at, at + PART_CHARS));
      }
    }
    return this.#parts;
  }

  wrapStatus(status: StepStatus): StepStatus {
    return {
      report: (notice) => status.report(this.redactMessage(notice)),
      setFinished: (partition, isFinished) => status.setFinished(partition, isFinished),
      setProgress: (...progress) => status.setProgress(...progress),
      setLag: (partition, lag) =>
        status.setLag(partition, lag && { ...lag, name: this.redact(lag.name) }),
      setRetainedBytes: (bytes) => status.setRetainedBytes(bytes),
      setLogLag: (lag) => status.setLogLag(lag),
      countCacheUse: (use) => status.countCacheUse(use),
    };
  }

  /** Redacts every field of a message or notice that can have a value of the user. */
  redactMessage<T extends Message | Notice>(message: T): T {
    const redacted: Record<string, unknown> = { ...message };
    for (const field of ["text", "subject", "remedy", "key"]) {
      const value = redacted[field];
      if (typeof value === "string") redacted[field] = this.redact(value);
    }
    if (message.options !== undefined) {
      redacted.options = message.options.map(([name, value]) =>
        value === undefined ? [name] : [name, this.redact(value)]
      );
    }
    return redacted as T;
  }

  /** A logger that redacts messages and fields. */
  wrap(logger: Logger): Logger {
    const redactFields = (fields: Fields = {}): Fields =>
      Object.fromEntries(
        Object.entries(fields).map(([name, value]) => {
          const isText = typeof value === "string" || value instanceof Error;
          return [
            name,
            isText ? this.redact(value instanceof Error ? value.message : value) : value,
          ];
        }),
      );
    return {
      debug: (message, fields) => logger.debug(this.redact(message), redactFields(fields)),
      info: (message, fields) => logger.info(this.redact(message), redactFields(fields)),
      warn: (message, fields) => logger.warn(this.redact(message), redactFields(fields)),
      error: (message, fields) => logger.error(this.redact(message), redactFields(fields)),
      child: (fields) => this.wrap(logger.child(redactFields(fields))),
      enabled: (level) => logger.enabled(level),
    };
  }
}
