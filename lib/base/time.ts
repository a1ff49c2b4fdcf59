/** Duration in milliseconds. */
export type Millis = number;

/** A point in time, as in `google.protobuf.Timestamp`. */
export type Timestamp = { readonly seconds: bigint; readonly nanos: number };

export interface Clock {
  /** Milliseconds since an arbitrary start. Never decreases; not comparable between processes. */
  monotonic(): Millis;
  /** Milliseconds since the Unix epoch. May jump in both directions. */
  wall(): Millis;
}

/** Cancels a timer. No effect if it has fired. */
export type Cancel = () => void;

export interface Timers {
  /** Calls `callback` once, after at least `delay` milliseconds. */
  after(delay: Millis, callback: () => void): Cancel;
  /** As `after`, without the time in which the process stands still. See `startTimeLimit`. */
  afterRunning?(delay: Millis, callback: () => void): Cancel;
  /** Calls `callback` once the sockets have been read. Timers without it have no sockets to wait for. */
  afterIo?(callback: () => void): void;
}

/** The clock and the timers of a process, real or simulated. */
export type Timing = {
  readonly clock: Clock;
  readonly timers: Timers;
};
