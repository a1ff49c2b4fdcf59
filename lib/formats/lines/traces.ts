/** The rule `traces`: a state machine for the stack traces of Java, Python, Go, Node.js and .NET. */
import type { JoinState } from "./line_joiner.ts";

/** Each state is named after the line before it. */
type StateName =
  | "other"
  | "failure"
  | "failureWithMessage"
  | "message"
  | "frame"
  | "gapAfterFrame"
  | "dotnetEntry"
  | "nodePlace"
  | "nodeSource"
  | "nodeCrash"
  | "pythonFrame"
  | "pythonError"
  | "pythonMessage"
  | "pythonChain"
  | "goPanic"
  | "goCall"
  | "goFrame"
  | "gapAfterGoFrame"
  | "end";

/** The first transition whose pattern matches counts. Without a state, the record ends. */
type Transition = { readonly pattern: RegExp; readonly state: JoinState | undefined };

function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(`^(?:${patterns.map(({ source }) => source).join("|")})`);
}

const ANY = /^/;
const BLANK = /^\s*$/;
/** rsyslog writes a tab as #011. */
const INDENTED = /^(?:\s+\S|#011)/;

/** A line that starts with a time, a level or a client's address is never within a trace. */
const LOG_ENTRY = anyOf(
  /\[?(?:\d{4}[-/]\d\d[-/]\d\d|\d\d:\d\d:\d\d|\d\d[-/]\w{2,3}[-/]\d{4})/,
  /[A-Z][a-z]{2} [ \d]\d[ ,]|[IWEF]\d{4} \d\d:|(?:ts|time|level)=|[\d.]{7,15} - /,
  /[ []?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|SEVERE|CRITICAL)\b/,
);
/** A log entry with one of these words, or with a colon at its end, takes the trace below it. */
const FAILURE =
  /(?:error|exception)\b|\b(?:err|warn|warning|wrn|severe|fatal|crit|critical|fail|failed|failure|panic)\b|^[EWF]\d{4} |: ?$/i;

const EXCEPTION = anyOf(
  /[\w.$+]{0,200}(?:Exception|Error|Throwable)(?:[:$`]| [([]|$)/,
  /(?:\w+[.$])+[A-Z][a-z]\w*: /,
);
const NAMED_EXCEPTION = /(?:Exception|Error)(?: \[\w{1,80}\])?:/;
const CLASS_NAME = /^[A-Za-z_][\w$]*(?:(?:\.[\w$+]+)+(?::|$)|: )/;
const UNCAUGHT = anyOf(
  /Exception in thread "|Fatal Python error: /,
  /Unhandled [Ee]xception[.:]|Stack overflow\.$/,
);
const FRAME = anyOf(
  /(?:\s|#011)+(?:at .*(?:[)>]|:\d)|\.\.\. \d+ (?:more|common frames))/,
  / ?\d+: 0x[\da-f]+ /,
);
const CAUSE = /^(?:\s|#011)*(?:Caused by: |Wrapped by: |Suppressed: |---> )/;
/** The lines that separate the frames of .NET, Node.js and Reactor. */
const BETWEEN_FRAMES = anyOf(
  /--- End of |-{32}$|[}\]],?$|Emitted 'error' event|Thrown at:/,
  /Error has been observed at|Original Stack Trace:/,
);
const DOTNET_ENTRY = /^(?:trce|dbug|info|warn|fail|crit): \S+\[\d+\]$/;

const NODE_PLACE = /^(?:(?:\/|file:|node:|[A-Z]:\\).*|[<[]\w+[>\]]|undefined):\d+$/;
const NODE_VERSION = /^Node\.js v\d/;

const TRACEBACK = /^Traceback \(most recent call last\):/;
const PYTHON_GROUP = /^ +\+ Exception Group Traceback/;
const PYTHON_THREAD = /^(?:Stack|Current thread 0x\w+|Thread 0x\w+) \(most recent call/;
/** No exception follows the frames of a group or thread. */
const PYTHON_STACK = anyOf(PYTHON_GROUP, PYTHON_THREAD);
const PYTHON_FRAME = /^\s+File ".*", line \d/;
const PYTHON_CHAIN = /^(?:During handling of the above|The above exception was the direct cause)/;
/** psycopg, SQLAlchemy and pydantic add these lines to their messages. */
const PYTHON_DETAIL = anyOf(
  /(?:DETAIL|HINT|CONTEXT|LINE \d+): /,
  /\[(?:SQL|parameters): |\(Background on this error/,
  / {2}.* \[type=/,
);

const GO_PANIC = /^(?:panic: |fatal error: |SIG[A-Z]+: |runtime: |unexpected fault address)/;
const GOROUTINE = /^(?:goroutine \d+ .*\]|runtime stack):$/;
const GO_CALL = /^(?:created by |panic\(|[\w/~-]+\.\S)/;
const GO_FRAME = /^(?:\t|#011)\S.*(?:\.go|\.s|>):\d/;
const GO_EXIT = /^exit status \d+$/;

const TO_FRAMES: readonly Transition[] = [
  certain(FRAME, "frame"),
  certain(PYTHON_FRAME, "pythonFrame"),
  certain(GO_FRAME, "goFrame"),
];
const AT_CRASH: readonly Transition[] = [UNCAUGHT, GO_PANIC, NODE_PLACE].map(ends);
const AT_NEXT_TRACE: readonly Transition[] = [
  ...AT_CRASH,
  ...[TRACEBACK, PYTHON_GROUP, EXCEPTION].map(ends),
];
const AFTER_FAILURE: readonly Transition[] = [
  ...TO_FRAMES,
  ...AT_CRASH,
  certain(TRACEBACK, "pythonFrame"),
  certain(PYTHON_STACK, "pythonError"),
  certain(GOROUTINE, "goFrame"),
];
const IN_PYTHON_MESSAGE: readonly Transition[] = [
  certain(PYTHON_CHAIN, "pythonChain"),
  certain(PYTHON_DETAIL, "pythonError"),
  certain(anyOf(PYTHON_THREAD, /Extension modules: /), "pythonError"),
  ...AT_NEXT_TRACE,
  tentative(ANY, "pythonMessage"),
];

const TRANSITIONS: Readonly<Record<StateName, readonly Transition[]>> = {
  other: TO_FRAMES,
  failure: [
    ...AFTER_FAILURE,
    tentative(/^\s*$|^"""$|^-+ Native stack trace/, "failure"),
    ...[EXCEPTION, CLASS_NAME, GO_CALL, INDENTED].map((it) => tentative(it, "message")),
  ],
  failureWithMessage: [
    ...AFTER_FAILURE,
    tentative(BLANK, "failureWithMessage"),
    tentative(ANY, "message"),
  ],
  message: [
    certain(FRAME, "frame"),
    certain(GO_FRAME, "goFrame"),
    certain(CAUSE, "message"),
    certain(PYTHON_CHAIN, "pythonChain"),
    certain(PYTHON_THREAD, "pythonError"),
    ...AT_NEXT_TRACE,
    ...[GOROUTINE, DOTNET_ENTRY].map(ends),
    tentative(ANY, "message"),
  ],
  frame: [
    certain(CAUSE, "message"),
    ...[INDENTED, BETWEEN_FRAMES, FRAME].map((it) => certain(it, "frame")),
    tentative(BLANK, "gapAfterFrame"),
  ],
  gapAfterFrame: [
    certain(NODE_VERSION, "end"),
    certain(CAUSE, "message"),
    certain(FRAME, "frame"),
    certain(/^\s*--- End of /, "frame"),
    tentative(/^\s|^$/, "gapAfterFrame"),
  ],
  dotnetEntry: [certain(/^ {6}/, "dotnetEntry"), tentative(BLANK, "dotnetEntry")],
  nodePlace: [tentative(ANY, "nodeSource")],
  nodeSource: [tentative(/^\s*\^*$/, "nodeCrash")],
  nodeCrash: [certain(FRAME, "frame"), certain(NODE_VERSION, "end"), tentative(ANY, "nodeCrash")],
  pythonFrame: [
    certain(INDENTED, "pythonFrame"),
    tentative(BLANK, "pythonFrame"),
    certain(/^[\p{L}\d_.<>]+(?::|$)/u, "pythonError"),
  ],
  pythonError: [ends(PYTHON_GROUP), certain(INDENTED, "pythonError"), ...IN_PYTHON_MESSAGE],
  pythonMessage: IN_PYTHON_MESSAGE,
  pythonChain: [
    tentative(BLANK, "pythonChain"),
    certain(TRACEBACK, "pythonFrame"),
    ...[PYTHON_STACK, EXCEPTION, CLASS_NAME].map((it) => certain(it, "pythonError")),
  ],
  goPanic: [certain(GOROUTINE, "goFrame"), tentative(ANY, "goPanic")],
  goCall: [certain(GO_FRAME, "goFrame")],
  goFrame: [
    certain(/^(?:\t|#011|\.\.\..* frames elided)/, "goFrame"),
    certain(GO_EXIT, "end"),
    tentative(GO_CALL, "goCall"),
    tentative(BLANK, "gapAfterGoFrame"),
  ],
  gapAfterGoFrame: [
    certain(GOROUTINE, "goFrame"),
    // A fatal signal adds the registers.
    certain(/^[a-z]\w{1,6} +0x[\da-f]+$/, "gapAfterGoFrame"),
    certain(GO_EXIT, "end"),
  ],
  end: [],
};

/** The state after the first line of a record. After a split, that line can be a frame. */
const STARTS: readonly (readonly [RegExp, StateName])[] = [
  [FRAME, "frame"],
  [anyOf(TRACEBACK, PYTHON_FRAME), "pythonFrame"],
  [PYTHON_STACK, "pythonError"],
  [anyOf(GOROUTINE, GO_FRAME), "goFrame"],
  [GO_PANIC, "goPanic"],
  [DOTNET_ENTRY, "dotnetEntry"],
  [NODE_PLACE, "nodePlace"],
  [anyOf(UNCAUGHT, EXCEPTION, CAUSE), "message"],
  [NAMED_EXCEPTION, "failureWithMessage"],
  [FAILURE, "failure"],
];

export function joinTrace(first: string, second: string): JoinState | undefined {
  // A line of JSON has its trace in a field, and could not be parsed with another line.
  if (LOG_ENTRY.test(second) || (first.startsWith('{"') && first.endsWith("}"))) return undefined;
  return advance(STARTS.find(([pattern]) => pattern.test(first))?.[1] ?? "other", second);
}

function advance(name: StateName, text: string): JoinState | undefined {
  if (LOG_ENTRY.test(text)) return undefined;
  return TRANSITIONS[name].find(({ pattern }) => pattern.test(text))?.state;
}

function certain(pattern: RegExp, name: StateName): Transition {
  return { pattern, state: { isTentative: false, next: (text) => advance(name, text) } };
}

function tentative(pattern: RegExp, name: StateName): Transition {
  return { pattern, state: { isTentative: true, next: (text) => advance(name, text) } };
}

function ends(pattern: RegExp): Transition {
  return { pattern, state: undefined };
}
