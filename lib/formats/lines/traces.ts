/** The rule `traces`: a state machine for the stack traces of Java, Python, Go, Node.js and .NET. */
import type { JoinState } from "./line_joiner.ts";
import {
  ANY,
  anyOf,
  ASYNCIO_CONTEXT,
  BETWEEN_FRAMES,
  BLANK,
  CAUSE,
  CLASS_NAME,
  DOTNET_ENTRY,
  EXCEPTION,
  FAILURE,
  FRAME,
  GO_CALL,
  GO_EXIT,
  GO_FRAME,
  GO_PANIC,
  GOROUTINE,
  INDENTED,
  JAVA_EXCEPTION,
  JAVA_LEVEL,
  JAVA_TIME,
  JSON_LINE,
  LOG_ENTRY,
  NAMED_EXCEPTION,
  NESTED,
  NODE_BARE_ERROR,
  NODE_ERROR,
  NODE_OTHER_ERROR,
  NODE_PLACE,
  NODE_VERSION,
  PYTHON_CHAIN,
  PYTHON_DETAIL,
  PYTHON_FRAME,
  PYTHON_GROUP,
  PYTHON_STACK,
  PYTHON_THREAD,
  TRACEBACK,
  UNCAUGHT,
  withoutColors,
} from "./trace_lines.ts";

/** Each state is named after the line before it. */
type StateName =
  | "other"
  | "failure"
  | "failedEntry"
  | "entryMessage"
  | "failureWithMessage"
  | "failureWithNodeMessage"
  | "message"
  | "nodeMessage"
  | "jsonInMessage"
  | "nested"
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
  certain(/^Call stack:$/, "pythonFrame"),
  certain(anyOf(PYTHON_THREAD, /Extension modules: /), "pythonError"),
  ...AT_NEXT_TRACE,
  tentative(ANY, "pythonMessage"),
];

const TO_MESSAGE: readonly Transition[] = [
  tentative(NODE_ERROR, "nodeMessage"),
  ...[EXCEPTION, CLASS_NAME, GO_CALL].map((it) => tentative(it, "message")),
];
const BEFORE_TRACE = anyOf(BLANK, ASYNCIO_CONTEXT, /"""$|-+ Native stack trace/);
const IN_MESSAGE: readonly Transition[] = [
  certain(FRAME, "frame"),
  certain(GO_FRAME, "goFrame"),
  certain(CAUSE, "message"),
  certain(NESTED, "nested"),
  certain(PYTHON_CHAIN, "pythonChain"),
  certain(PYTHON_THREAD, "pythonError"),
  ...AT_NEXT_TRACE,
  ...[GOROUTINE, DOTNET_ENTRY].map(ends),
  tentative(JSON_LINE, "jsonInMessage"),
];
const IN_NODE_MESSAGE: readonly Transition[] = [
  ...IN_MESSAGE,
  ...[NODE_ERROR, NODE_OTHER_ERROR].map(ends),
];

const TRANSITIONS: Readonly<Record<StateName, readonly Transition[]>> = {
  other: TO_FRAMES,
  failure: [
    ...AFTER_FAILURE,
    tentative(BEFORE_TRACE, "failure"),
    ...TO_MESSAGE,
    tentative(INDENTED, "message"),
  ],
  // A log whose entries start with a time or level has few other lines, so they can be the rest of a message.
  failedEntry: [
    ...AFTER_FAILURE,
    tentative(BEFORE_TRACE, "failedEntry"),
    ...TO_MESSAGE,
    ends(JSON_LINE),
    tentative(ANY, "entryMessage"),
  ],
  entryMessage: [
    tentative(JAVA_EXCEPTION, "message"),
    ...IN_NODE_MESSAGE,
    tentative(ANY, "entryMessage"),
  ],
  failureWithMessage: afterMessageStart("failureWithMessage", "message"),
  failureWithNodeMessage: afterMessageStart("failureWithNodeMessage", "nodeMessage"),
  message: [...IN_MESSAGE, tentative(ANY, "message")],
  nodeMessage: [...IN_NODE_MESSAGE, tentative(ANY, "nodeMessage")],
  // The body of a failed request can end a message. Any other JSON is a log entry.
  jsonInMessage: [certain(FRAME, "frame"), tentative(BLANK, "jsonInMessage")],
  nested: [JAVA_EXCEPTION, INDENTED].map((it) => certain(it, "message")),
  frame: [
    certain(CAUSE, "message"),
    certain(NESTED, "nested"),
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
  [NODE_BARE_ERROR, "nodeMessage"],
  [anyOf(UNCAUGHT, EXCEPTION, CAUSE), "message"],
  [NODE_ERROR, "failureWithNodeMessage"],
  [NAMED_EXCEPTION, "failureWithMessage"],
  [FAILURE, "failure"],
];

export function joinTrace(firstText: string, secondText: string): JoinState | undefined {
  const first = withoutColors(firstText);
  const second = withoutColors(secondText);
  if (JAVA_LEVEL.test(second) && JAVA_TIME.test(first)) {
    return certain(ANY, findStart(second)).state;
  }
  if (LOG_ENTRY.test(second) || JSON_LINE.test(first)) return undefined;
  return advance(findStart(first), second);
}

function findStart(line: string): StateName {
  const name = STARTS.find(([pattern]) => pattern.test(line))?.[1] ?? "other";
  return name === "failure" && LOG_ENTRY.test(line) ? "failedEntry" : name;
}

function advance(name: StateName, text: string): JoinState | undefined {
  const line = withoutColors(text);
  if (LOG_ENTRY.test(line)) return undefined;
  return TRANSITIONS[name].find(({ pattern }) => pattern.test(line))?.state;
}

/** Returns the transitions after a log entry that ends with the first line of an exception. */
function afterMessageStart(same: StateName, message: StateName): readonly Transition[] {
  return [
    ...AFTER_FAILURE,
    tentative(BLANK, same),
    tentative(JSON_LINE, "jsonInMessage"),
    tentative(ANY, message),
  ];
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
