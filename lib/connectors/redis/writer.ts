import { Buffer } from "node:buffer";
import { messageOf } from "../../base/mod.ts";
import { InvalidJsonError, RecordError, type RecordList } from "../../model/record/mod.ts";
import { inSlices, type Work } from "../../steps/in_slices.ts";
import { findTargets } from "../../steps/options/template.ts";
import { Answers } from "../../steps/servers/answers.ts";
import type { ServerLink } from "../../steps/servers/server_link.ts";
import { DONE, rejected, type SinkContext, type Step, type StepResult } from "../../steps/step.ts";
import { type Argument, type Client, codeOf, linkTo } from "./client.ts";
import { addFields } from "./entries.ts";
import { PART_OF_KEY, type SinkOptions } from "./options.ts";

/** Every server takes a value of this size. */
const SAFE_BYTES = 1 << 20;

type Write = { readonly position: number; readonly command: readonly Argument[] };

export class RedisSink implements Step {
  readonly #link: ServerLink<Client>;

  constructor(private readonly options: SinkOptions, private readonly context: SinkContext) {
    this.#link = linkTo(options, context);
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { options: { stream }, context } = this;
    const targets = await inSlices(context, findTargets(records, stream, PART_OF_KEY, context));
    const answers = new Answers(targets, stream);
    // A size can count characters, which have up to 3 bytes.
    const hasLarge = records.sizes.some((size) => 3 * size > SAFE_BYTES);
    const maxBytes = hasLarge ? await this.#link.call(signal, findMaxBytes) : undefined;
    const writes = await inSlices(context, this.#toWrites(records, answers, maxBytes));
    const writing = this.#link.call(signal, (client) => this.#send(client, writes, answers));
    return await answers.settle(writing, context.status);
  }

  async probe(signal: AbortSignal): Promise<void> {
    await this.#link.call(signal, (client) => client.sendCommand(["PING"]).catch(unlessDenied));
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  *#toWrites(records: RecordList, answers: Answers, maxBytes: number | undefined): Work<Write[]> {
    const { field, maxLength } = this.options;
    const writes: Write[] = [];
    for (let position = 0; position < records.length; position++) {
      if (position % 100 === 0) yield;
      if (answers.results[position] !== undefined) continue;
      const command: Argument[] = ["XADD", answers.targetAt(position)];
      if (maxLength !== undefined) command.push("MAXLEN", "~", `${maxLength}`);
      command.push("*");
      try {
        addFields(command, records.at(position), field);
        if (maxBytes !== undefined && command.some((it) => Buffer.byteLength(it) > maxBytes)) {
          throw new RecordError(`a value is larger than proto-max-bulk-len, ${maxBytes} bytes`);
        }
        writes.push({ position, command });
      } catch (error) {
        if (!(error instanceof RecordError || error instanceof InvalidJsonError)) throw error;
        answers.results[position] = rejected(error.message);
      }
    }
    return writes;
  }

  async #send(client: Client, writes: readonly Write[], answers: Answers): Promise<void> {
    let outage: unknown;
    answers.openCount = writes.length;
    await Promise.all(writes.map(({ position, command }) =>
      client.sendCommand(command).then(() => {
        answers.openCount--;
        answers.results[position] = DONE;
      }, (error: unknown) => {
        const code = codeOf(error);
        if (code !== undefined) answers.openCount--;
        if (code !== "WRONGTYPE" && code !== "NOPERM") return void (outage ??= error);
        const reason = `Redis refuses the stream ${command[1]}: ${messageOf(error)}`;
        answers.refuseTarget(position, reason);
      })
    ));
    if (outage !== undefined) throw outage;
  }
}

/** A server closes the connection at a larger value. Returns undefined if it hides its settings. */
async function findMaxBytes(client: Client): Promise<number | undefined> {
  const command = ["CONFIG", "GET", "proto-max-bulk-len"];
  const reply = await client.sendCommand<string[]>(command).catch(unlessDenied);
  return Number(reply?.[1]) || undefined;
}

function unlessDenied(error: unknown): undefined {
  if (codeOf(error) === "NOPERM" || codeOf(error) === "ERR") return undefined;
  throw error;
}
