/**
 * Runs a scenario of `OwnerCore`: commands, a line `----`, and what the core does after each of them.
 *
 *   peers 2 3@7 4@9-away         the other voters, with the revision of their last event
 *   need 2                       the next `peers` asks for this many copies, as on a worker
 *   silent 2:10000               for how long nodes have not answered the leader
 *   own P EPOCH [LAST] [FACT…]   this node owns P, with records up to LAST; P is marked, and has no gap
 *   other P EPOCH [FACT…]        another node owns P
 *   fence P, unfence P           this node proposes to end its epoch, and gets the outcome
 *   done TASK [P…]               ends the open run; the owner has got the copies of these partitions
 *   store P 1-5 [2@7]            entries are on disk; that node keeps its copy
 *   commit P OFFSET
 *   sent 2+3 [P 1-5 …]           ends the open send; without spans, all of it is stored
 *   fail                         ends it without a holder
 *   has NODE [P 1-5 …]           ends the open comparison with that node
 *   letters LAST                 the dead letters up to LAST have to be found again
 *   discard                      dead letters were removed
 *   tidied NODE clean|notified|failed
 *   wait MS
 *
 * `FACTS` has the facts. The logs `letters` and `new-letters` take the place of P for dead letters.
 */
import { type NodeId, nodeId } from "../../lib/base/mod.ts";
import {
  type Lane,
  LETTERS,
  NEW_LETTERS,
  OwnerCore,
  type OwnerEffect,
  type OwnerInput,
  type Peer,
  type Portion,
  type Range,
  type Span,
  type Task,
  type View,
} from "../../lib/engine/replication/core/mod.ts";

const FACTS: Readonly<Record<string, Partial<View>>> = {
  earlier: { standing: "earlier" },
  "gap-open": { gap: "open" },
  "gap-closed": { gap: "closed" },
  uncopied: { copies: "off" },
  unmarked: { copies: "started" },
  unwanted: { wantsCopies: false },
  "excused-5": { excused: [nodeId(5)] },
  "one-voter": { hasTwoVoters: false },
  records: { hasRecords: true },
  copies: { hasCopies: true },
};

const SEPARATOR = "----\n";

/** Returns the scenario with the output of its commands. */
export function rewrite(scenario: string): string {
  const [script = ""] = scenario.split(SEPARATOR);
  const run = new Run();
  const commands = script.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return `${script}${SEPARATOR}${commands.flatMap((line) => run.execute(line)).join("\n")}\n`;
}

class Run {
  readonly #core = new OwnerCore();
  readonly #epochs = new Map<string, number>([[NEW_LETTERS, 1]]);
  #now = 0;
  #copyCount = 1;
  /** Of the last request. */
  #lane: Lane = "records";
  #sending: readonly Portion[] = [];
  #shown = "";

  execute(line: string): string[] {
    const [name = "", ...args] = line.split(" ");
    const effects = this.#core.step(this.#now, this.#inputOf(name, args));
    if (this.#core.deadline <= this.#now) {
      effects.push(...this.#core.step(this.#now, { type: "tick" }));
    }
    const logs = [...this.#core.roles.keys(), LETTERS, NEW_LETTERS];
    const states = logs.flatMap((log) => this.#describe(log) || []).join("; ");
    const changed = states === this.#shown ? [] : [`  = ${states || "no partition"}`];
    this.#shown = states;
    return [line, ...effects.map((effect) => `  ${this.#format(effect)}`), ...changed];
  }

  #inputOf(name: string, args: string[]): OwnerInput {
    const [first = "", second = "", third] = args;
    const lane = this.#lane;
    switch (name) {
      case "peers": {
        const peers = args.map(parsePeer);
        return {
          type: "peers",
          peers,
          copyCount: this.#copyCount,
        };
      }
      case "need":
        this.#copyCount = Number(first);
        return { type: "tick" };
      case "silent": {
        const pairs = args.map((it) => it.split(":").map(Number) as [NodeId, number]);
        return { type: "silences", silences: new Map(pairs) };
      }
      case "own":
      case "other":
        this.#epochs.set(first, Number(second));
        return { type: "observed", views: [parseView(name === "own" ? "owner" : "none", args)] };
      case "fence":
      case "unfence":
        return { type: `${name}d`, partitions: this.#parsePortions(args) };
      case "done":
        return { type: "done", task: first as Task, finished: this.#parsePortions(args.slice(1)) };
      case "store": {
        const keptBy = third === undefined ? undefined : parsePeer(third);
        const lane = first === NEW_LETTERS ? "letters" : "records";
        return { type: "stored", lane, log: first, span: parseSpan(second), keptBy };
      }
      case "commit":
        return { type: "passed", lane, log: first, upTo: BigInt(second) };
      case "sent": {
        const done = args.length > 1 ? this.#parsePortions(args.slice(1)) : this.#sending;
        const holders = first.split("+").map((id) => nodeId(Number(id)));
        return { type: "sent", lane, holders, done, hasFailed: false };
      }
      case "fail":
        return { type: "sent", lane, holders: [], done: [], hasFailed: true };
      case "has": {
        const found = this.#parsePortions(args.slice(1));
        return { type: "compared", lane, nodeId: nodeId(Number(first)), found };
      }
      case "letters":
        this.#epochs.set(LETTERS, (this.#epochs.get(LETTERS) ?? 0) + 1);
        return { type: "letters_changed", last: BigInt(first), wantsCopies: true };
      case "discard":
        return { type: "letters_removed" };
      case "tidied":
        return { type: "tidied", nodeId: nodeId(Number(first)), result: second as "clean" };
      case "wait":
        this.#now += Number(first);
        return { type: "tick" };
      default:
        throw new Error(`unknown command ${name}`);
    }
  }

  #parsePortions(words: readonly string[]): Portion[] {
    const portions: { log: string; epoch: number; spans: Span[] }[] = [];
    for (const word of words) {
      if (/^\d/.test(word)) portions.at(-1)?.spans.push(parseSpan(word));
      else portions.push({ log: word, epoch: this.#epochs.get(word) ?? 0, spans: [] });
    }
    return portions;
  }

  #format(effect: OwnerEffect): string {
    if ("lane" in effect) this.#lane = effect.lane;
    if (effect.type === "send") this.#sending = effect.portions;
    switch (effect.type) {
      case "own":
        return `own ${effect.log}${effect.isNew ? ` in epoch ${effect.epoch}` : ""}` +
          (effect.mayLack ? ", up to a missing number" : "");
      case "disown":
      case "closed":
        return `${effect.type} ${effect.log}`;
      case "run":
        return [effect.task, ...effect.partitions.map(({ log }) => log)].join(" ");
      case "copied":
        return `copied ${effect.log} ${effect.upTo >= 2n ** 64n ? "all" : `up to ${effect.upTo}`}`;
      case "compare":
        return ["compare", effect.nodeId, ...effect.logs.map(({ log }) => log)].join(" ");
      case "tidy":
        return `tidy ${effect.nodeId}${effect.isHolder ? " as the holder" : ""}`;
      default: {
        const portions = effect.portions.flatMap((it) => [it.log, ...it.spans.map(formatSpan)]);
        if (effect.type === "drop") return ["drop", effect.nodeId, ...portions].join(" ");
        return ["send", ...portions, ...effect.keptBy.map((id) => `except to ${id}`)].join(" ");
      }
    }
  }

  #describe(log: string): string {
    const { roles, records, letters } = this.#core;
    const role = roles.get(log);
    const { phase, ranges = [] } = (role ? records : letters.replication).stateOf(log) ?? {};
    if (role === undefined && ranges.length === 0) return "";
    const places = ranges.map((it) => `${formatSpan(it)}:${formatPlace(it)}`);
    return [log, role?.name, phase?.name, ...places].filter(Boolean).join(" ");
  }
}

function parseView(standing: View["standing"], [log = "", epoch, ...words]: string[]): View {
  const last = /^\d/.test(words[0] ?? "") ? BigInt(words.shift()!) : 0n;
  const unknown = words.find((word) => !(word in FACTS));
  if (unknown !== undefined) throw new Error(`unknown fact ${unknown}`);
  const view: View = {
    ...{ log, epoch: Number(epoch), standing, gap: "none", copies: "marked", wantsCopies: true },
    ...{ excused: [], last, hasTwoVoters: true, hasRecords: false, hasCopies: false },
  };
  return Object.assign(view, ...words.map((word) => FACTS[word]));
}

function parsePeer(word: string): Peer {
  const [, id, since = 0, away] = /^(\d+)(?:@(\d+))?(-away)?$/.exec(word) ?? [];
  return { nodeId: nodeId(Number(id)), since: Number(since), isAway: away !== undefined };
}

function parseSpan(word: string): Span {
  const [first = "", last = first] = word.split("-");
  return { first: BigInt(first), last: BigInt(last) };
}

function formatSpan({ first, last }: Span): string {
  return `${first}-${last}`;
}

function formatPlace({ place: { state, holders } }: Range): string {
  return [...holders, ...state === "copied" ? [] : [state]].join("+");
}
