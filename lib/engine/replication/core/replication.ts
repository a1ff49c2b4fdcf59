import { COPY_LIMITS, type Millis, type NodeId, type Revision } from "../../../base/mod.ts";
import { NOWHERE, type Place, withHolders } from "./places.ts";
import type {
  Holder,
  Lane,
  LogEpoch,
  LogId,
  Peer,
  Portion,
  ReplicationEffect,
  ReplicationInput,
} from "./protocol.ts";
import {
  ALL,
  isCopied,
  move,
  placesIn,
  put,
  type Range,
  type Ranges,
  type Span,
} from "./ranges.ts";

type Phase =
  /** These nodes may have what is missing, so nothing is sent yet. */
  | { readonly name: "comparing"; readonly pending: ReadonlySet<NodeId> }
  /** Missing ranges are sent, lowest first. */
  | { readonly name: "copying" }
  /** Every entry has its copies. */
  | { readonly name: "copied" };

type LogState = { readonly epoch: Revision; readonly ranges: Ranges; readonly phase: Phase };

type PeerState = {
  peer: Peer;
  /** Silent for so long that its copies were made again. */
  isGone: boolean;
  /** Logs to compare with it. */
  readonly unasked: Set<LogId>;
  /** The open comparison. Its answer is void if the node has started since. */
  request: { readonly logs: readonly LogId[]; isVoid: boolean } | undefined;
};

/** The open `send`. Answers of the nodes in `voided` may be from before their start. */
type Send = { readonly logs: readonly LogId[]; readonly voided: Set<NodeId> };

type Input<T> = Extract<ReplicationInput, { readonly type: T }>;

const [COPYING, COPIED]: readonly [Phase, Phase] = [{ name: "copying" }, { name: "copied" }];
const NO_NODES: ReadonlySet<NodeId> = new Set();
const RETRY_MS: Millis = 100;

/**
 * Knows the holders of each range of numbers. One `send` is open at a time and takes the lowest missing numbers, so
 * no entry has a copy before the earlier ones of its log.
 */
export class Replication {
  readonly #logs = new Map<LogId, LogState>();
  /** Those in the phase `copying`, in the order of their turns. */
  readonly #copying = new Set<LogId>();
  readonly #peers = new Map<NodeId, PeerState>();
  #copyCount = 1;
  #send: Send | undefined;
  #retryAt = -Infinity;

  constructor(
    private readonly lane: Lane,
    private readonly emit: (effect: ReplicationEffect) => void,
    private readonly onChange: (log: LogId) => void = () => {},
  ) {}

  /** When it needs a `tick`. New entries wait for one, so that those of a write share a request. */
  get deadline(): Millis {
    const hasQuestions = this.#peers.values().some((it) => !it.request && it.unasked.size > 0);
    if (hasQuestions) return -Infinity;
    return this.#send === undefined && this.#copying.size > 0 ? this.#retryAt : Infinity;
  }

  get copyCount(): number {
    return this.#copyCount;
  }

  /** Undefined unless the log is open. */
  stateOf(log: LogId): LogState | undefined {
    return this.#logs.get(log);
  }

  logs(): Iterable<readonly [LogId, LogState]> {
    return this.#logs;
  }

  /** The nodes that are neither away nor gone. */
  get reachable(): Peer[] {
    return [...this.#peers.values()].filter(({ peer, isGone }) => !peer.isAway && !isGone)
      .map(({ peer }) => peer);
  }

  isAsking(id: NodeId): boolean {
    const state = this.#peers.get(id);
    return state !== undefined && (state.request !== undefined || state.unasked.size > 0);
  }

  isPresent(id: NodeId): boolean {
    return this.#peers.get(id)?.peer.isAway === false;
  }

  /** No entry of a new epoch counts as copied until a node has listed or stored it. */
  open({ log, epoch }: LogEpoch, last: bigint): void {
    const ranges: Ranges = last === 0n ? [] : [{ first: 1n, last, place: NOWHERE }];
    this.#logs.set(log, { epoch, ranges, phase: COPIED });
    const asked = [...this.#peers.values()].filter((it) => last > 0n && this.#canAsk(it));
    for (const { unasked } of asked) unasked.add(log);
    this.#change(log, () => ranges, () => new Set(asked.map(({ peer }) => peer.nodeId)));
  }

  /** Returns whether it was open. */
  close(log: LogId): boolean {
    this.#copying.delete(log);
    return this.#logs.delete(log);
  }

  put(log: LogId, range: Range): void {
    this.#change(log, (ranges) => put(ranges, range));
  }

  pass(log: LogId, upTo: bigint): void {
    this.#change(log, (ranges) => move(ranges, { first: 0n, last: upTo }, () => undefined));
  }

  /** The entries that the node holds are sent again. */
  forget(log: LogId, id: NodeId): void {
    this.#change(log, (ranges) => this.#withoutHolder(ranges, id));
  }

  step(now: Millis, input: ReplicationInput): void {
    switch (input.type) {
      case "peers":
        return this.#onPeers(input);
      case "silences":
        return this.#onSilences(input.silences);
      case "stored": {
        const { log, span, keptBy } = input;
        const holders = keptBy !== undefined && this.#counts(keptBy) ? [keptBy.nodeId] : [];
        return this.put(log, { ...span, place: this.#addHolders(NOWHERE, holders) });
      }
      case "passed":
        return this.pass(input.log, input.upTo);
      case "sent":
        return this.#onSent(now, input);
      case "compared":
        return this.#onCompared(input);
      case "tick":
        return this.#startRequests(now);
      default: {
        const rest: never = input;
        return rest;
      }
    }
  }

  #onPeers({ peers, copyCount }: Input<"peers">): void {
    for (const id of [...this.#peers.keys()]) {
      if (peers.some(({ nodeId }) => nodeId === id)) continue;
      this.#peers.delete(id);
      this.#uncount(id);
    }
    for (const peer of peers) {
      const known = this.#peers.get(peer.nodeId);
      if (known?.peer.since === peer.since) continue;
      const state = known ?? { peer, isGone: false, unasked: new Set<LogId>(), request: undefined };
      state.peer = peer;
      this.#peers.set(peer.nodeId, state);
      // The copies of a node that is away stay on its disk; they are made again once it is gone.
      if (peer.isAway) continue;
      state.isGone = false;
      this.#uncount(peer.nodeId);
    }
    if (copyCount === this.#copyCount) return;
    this.#copyCount = copyCount;
    const recount = (place: Place): Place => withHolders(place, place.holders, copyCount);
    for (const log of this.#logs.keys()) this.#change(log, (ranges) => move(ranges, ALL, recount));
  }

  #onSilences(silences: ReadonlyMap<NodeId, Millis>): void {
    const isGone = (id: NodeId) => (silences.get(id) ?? 0) >= COPY_LIMITS.absenceMs;
    if ([...this.#peers.keys()].filter((id) => !isGone(id)).length < this.#copyCount) return;
    for (const [id, state] of this.#peers) {
      if (state.isGone ? silences.has(id) : !isGone(id)) continue;
      state.isGone = !state.isGone;
      this.#uncount(id);
    }
  }

  /** Nothing counts that the node has confirmed so far. If it can be asked, it is asked again. */
  #uncount(id: NodeId): void {
    const state = this.#peers.get(id);
    if (state?.request !== undefined) state.request.isVoid = true;
    this.#send?.voided.add(id);
    const canAsk = state !== undefined && this.#canAsk(state);
    if (!canAsk) state?.unasked.clear();
    for (const [log, { ranges }] of this.#logs) {
      if (ranges.length === 0) continue;
      if (canAsk) state.unasked.add(log);
      this.#change(
        log,
        () => this.#withoutHolder(ranges, id),
        (pending) => canAsk ? new Set([...pending, id]) : without(pending, id),
      );
    }
  }

  #startRequests(now: Millis): void {
    for (const [nodeId, state] of this.#peers) {
      if (state.request !== undefined || state.unasked.size === 0) continue;
      const logs = takeFirst(state.unasked);
      state.request = { logs, isVoid: false };
      this.emit({
        type: "compare",
        lane: this.lane,
        nodeId,
        logs: logs.flatMap((it) => this.#missingOf(it)),
      });
    }
    if (this.#send !== undefined || this.#copying.size === 0 || now < this.#retryAt) return;
    const logs = takeFirst(this.#copying);
    this.#send = { logs, voided: new Set() };
    const portions = logs.flatMap((it) => this.#missingOf(it));
    const keptBy = this.#findCommonHolders(logs);
    for (const log of logs) {
      this.#replace(log, ALL, "missing", (it) => ({ ...it, state: "sending" }));
    }
    const count = this.#copyCount - keptBy.length;
    this.emit({ type: "send", lane: this.lane, portions, count, keptBy });
  }

  /** The nodes that have all missing entries of these logs. */
  #findCommonHolders(logs: readonly LogId[]): NodeId[] {
    const places = logs.flatMap((log) => placesIn(this.#logs.get(log)?.ranges ?? [], ALL))
      .filter(({ state }) => state === "missing");
    return (places[0]?.holders ?? [])
      .filter((id) => this.isPresent(id) && places.every(({ holders }) => holders.includes(id)));
  }

  #onSent(now: Millis, { holders, done, hasFailed }: Input<"sent">): void {
    const { logs = [], voided = NO_NODES } = this.#send ?? {};
    this.#send = undefined;
    const counted = holders.filter((id) => !voided.has(id) && this.isPresent(id));
    if (hasFailed || counted.length < holders.length) this.#retryAt = now + RETRY_MS;
    const count = (place: Place): Place | undefined =>
      holders.length === 0 ? undefined : this.#addHolders(place, counted);
    for (const { log, spans } of this.#current(done)) {
      for (const span of spans) this.#replace(log, span, "sending", count);
    }
    for (const log of logs) {
      this.#replace(log, ALL, "sending", (it) => ({ ...it, state: "missing" }));
    }
  }

  #onCompared({ nodeId, found }: Input<"compared">): void {
    const state = this.#peers.get(nodeId);
    if (state?.request === undefined) return;
    const { logs, isVoid } = state.request;
    state.request = undefined;
    const isElsewhere = ({ state, holders }: Place): boolean =>
      state === "copied" && holders.every((id) => id !== nodeId && this.isPresent(id));
    const surplus: Portion[] = [];
    for (const portion of isVoid || !this.isPresent(nodeId) ? [] : this.#current(found)) {
      const { log } = portion;
      const spans = portion.spans.filter((span) => {
        const places = placesIn(this.#logs.get(log)?.ranges ?? [], span);
        if (places.length > 0 && places.every(isElsewhere)) return true;
        const count = (place: Place): Place =>
          isElsewhere(place) ? place : this.#addHolders(place, [nodeId]);
        this.#change(log, (ranges) => move(ranges, span, count));
        return false;
      });
      if (spans.length > 0) surplus.push({ ...portion, spans });
    }
    if (surplus.length > 0) this.emit({ type: "drop", nodeId, portions: surplus });
    for (const log of logs.filter((it) => !state.unasked.has(it))) {
      this.#change(log, (ranges) => ranges, (pending) => without(pending, nodeId));
    }
  }

  /** A holder that is away may be excused, so it does not complete the copies of an entry. */
  #addHolders(place: Place, added: readonly NodeId[]): Place {
    const kept = place.holders.filter((id) => this.isPresent(id));
    return withHolders(place, [...added, ...kept], this.#copyCount);
  }

  #withoutHolder(ranges: Ranges, id: NodeId): Ranges {
    const remove = (place: Place): Place =>
      withHolders(place, place.holders.filter((it) => it !== id), this.#copyCount);
    return move(ranges, ALL, remove);
  }

  #replace(
    log: LogId,
    span: Span,
    from: Place["state"],
    change: (place: Place) => Place | undefined,
  ): void {
    this.#change(log, (ranges) => move(ranges, span, (it) => it.state === from ? change(it) : it));
  }

  /** The only change of a log's state. */
  #change(
    log: LogId,
    changeRanges: (ranges: Ranges) => Ranges,
    changePending = (pending: ReadonlySet<NodeId>) => pending,
  ): void {
    const before = this.#logs.get(log);
    if (before === undefined) return;
    const ranges = changeRanges(before.ranges);
    const pending = changePending(
      before.phase.name === "comparing" ? before.phase.pending : NO_NODES,
    );
    const phase: Phase = ranges.every(isCopied)
      ? COPIED
      : pending.size > 0
      ? { name: "comparing", pending }
      : COPYING;
    this.#logs.set(log, { epoch: before.epoch, ranges, phase });
    const hasMissing = phase === COPYING && ranges.some(({ place }) => place.state === "missing");
    if (hasMissing) this.#copying.add(log);
    else this.#copying.delete(log);
    const upTo = copiedUpTo(ranges);
    if (upTo > copiedUpTo(before.ranges)) this.emit({ type: "copied", log, upTo });
    this.onChange(log);
  }

  #missingOf(log: LogId): Portion[] {
    const state = this.#logs.get(log);
    if (state === undefined) return [];
    const spans = state.ranges.filter(({ place }) => place.state === "missing")
      .map(({ first, last }) => ({ first, last }));
    return [{ log, epoch: state.epoch, spans }];
  }

  #current(portions: readonly Portion[]): Portion[] {
    return portions.filter(({ log, epoch }) => this.stateOf(log)?.epoch === epoch);
  }

  #counts({ nodeId, since }: Holder): boolean {
    return this.isPresent(nodeId) && this.#peers.get(nodeId)?.peer.since === since;
  }

  #canAsk({ peer, isGone }: PeerState): boolean {
    return !peer.isAway && !isGone;
  }
}

function copiedUpTo(ranges: Ranges): bigint {
  const open = ranges.find((range) => !isCopied(range));
  return open === undefined ? ALL.last : open.first - 1n;
}

function without(ids: ReadonlySet<NodeId>, id: NodeId): ReadonlySet<NodeId> {
  return ids.has(id) ? ids.difference(new Set([id])) : ids;
}

/** Removes the logs that share a request. */
function takeFirst(logs: Set<LogId>): LogId[] {
  const taken = logs.values().take(COPY_LIMITS.requestPartitions).toArray();
  for (const log of taken) logs.delete(log);
  return taken;
}
