/** The kinds of lines in and around the stack traces of Java, Python, Go, Node.js and .NET. */

export function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(`^(?:${patterns.map(({ source }) => source).join("|")})`);
}

export const ANY: RegExp = /^/;
export const BLANK: RegExp = /^\s*$/;
/** rsyslog writes a tab as #011. */
export const INDENTED: RegExp = /^(?:\s+\S|#011)/;
/** A line of JSON has its trace in a field, and could not be parsed with another line. */
export const JSON_LINE: RegExp = /^\{".*\}$/s;
const ESCAPE = "\x1b";
const COLORS = new RegExp(`${ESCAPE}\\[[\\d;]*m`, "g");

/** A line that starts with a time, a level or a client's address is never within a trace. */
export const LOG_ENTRY: RegExp = anyOf(
  /\[?(?:\d{4}[-/]\d\d[-/]\d\d|\d\d:\d\d:\d\d|\d\d[-/]\w{2,3}[-/]\d{4})/,
  /[A-Z][a-z]{2} [ \d]\d[ ,]|[IWEF]\d{4} \d\d:|(?:ts|time|level)=|[\d.]{7,15} - /,
  /[ []?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|SEVERE|CRITICAL)\b/,
);
/** A log entry with one of these words, or with a colon at its end, takes the trace below it. */
export const FAILURE: RegExp =
  /(?:error|exception)\b|\b(?:err|warn|warning|wrn|severe|fatal|crit|critical|fail|failed|failure|panic)\b|^[EWF]\d{4} |: ?$/i;

export const EXCEPTION: RegExp = anyOf(
  /[\w.$+]{0,200}(?:Exception|Error|Throwable)(?:[:$`]| [([]|$)/,
  /(?:\w+[.$])+[A-Z][a-z]\w*: /,
);
export const NAMED_EXCEPTION: RegExp = /(?:Exception|Error)(?: \[\w{1,80}\])?:/;
export const JAVA_EXCEPTION: RegExp = /^(?:[a-z]\w*\.)+[A-Z][\w$]*(?::|$)/;
export const CLASS_NAME: RegExp = /^[A-Za-z_][\w$]*(?:(?:\.[\w$+]+)+(?::|$)|: )/;
export const UNCAUGHT: RegExp = anyOf(
  /Exception in thread "|Fatal Python error: /,
  /Unhandled [Ee]xception[.:]|Stack overflow\.$/,
);
export const FRAME: RegExp = anyOf(
  /(?:\s|#011)+(?:at .*(?:[)>]|:\d)|\.\.\. \d+ (?:more|common frames))/,
  / ?\d+: 0x[\da-f]+ /,
);
export const CAUSE: RegExp = /^(?:\s|#011)*(?:Caused by: |Wrapped by: |Suppressed: |---> )/;
export const NESTED: RegExp = /^\s+nested exception is:$/;
/** By default, java.util.logging writes the time and the level on two lines. */
export const JAVA_TIME: RegExp = /^[A-Z][a-z]{2} \d\d, \d{4} \d\d?:\d\d:\d\d\s[AP]M /;
export const JAVA_LEVEL: RegExp = /^(?:SEVERE|WARNING|INFO|CONFIG|FINE|FINER|FINEST): /;
/** The lines that separate the frames of .NET, Node.js and Reactor. */
export const BETWEEN_FRAMES: RegExp = anyOf(
  /--- End of |-{32}$|[}\]],?$|Emitted 'error' event|Thrown at:/,
  /Error has been observed at|Original Stack Trace:/,
);
export const DOTNET_ENTRY: RegExp = /^(?:trce|dbug|info|warn|fail|crit): \S+\[\d+\]$/;

export const NODE_PLACE: RegExp = /^(?:(?:\/|file:|node:|[A-Z]:\\).*|[<[]\w+[>\]]|undefined):\d+$/;
/** The errors of Node.js have no package, and many libraries name them without "Error". */
export const NODE_BARE_ERROR: RegExp = /^\w{0,80}Error(?: \[\w{1,80}\])?: /;
export const NODE_ERROR: RegExp = /^(?:\w.{0,200} )?\w{0,80}Error(?: \[\w{1,80}\])?: /;
export const NODE_OTHER_ERROR: RegExp = /^(?:error|(?:[A-Z][a-z]+){2,8}): /;
export const NODE_VERSION: RegExp = /^Node\.js v\d/;

export const TRACEBACK: RegExp = /^Traceback \(most recent call last\):/;
export const PYTHON_GROUP: RegExp = /^ +\+ Exception Group Traceback/;
/** Since Python 3.14, a thread has its name in brackets, and the stack of C follows. */
export const PYTHON_THREAD: RegExp =
  /^(?:Stack|(?:Current t|T)hread 0x\w+(?: \[.{0,80}\])?|Current thread's C stack trace) \(most recent call/;
/** No exception follows the frames of a group or thread. */
export const PYTHON_STACK: RegExp = anyOf(PYTHON_GROUP, PYTHON_THREAD);
export const PYTHON_FRAME: RegExp = /^\s+File ".*", line \d/;
export const PYTHON_CHAIN: RegExp =
  /^(?:During handling of the above|The above exception was the direct cause)/;
/** asyncio writes these lines between its message and the trace. */
export const ASYNCIO_CONTEXT: RegExp = /^(?:future|task|handle|protocol|transport|socket): </;
/** psycopg, SQLAlchemy, pydantic and logging add these lines to their messages. */
export const PYTHON_DETAIL: RegExp = anyOf(
  /(?:DETAIL|HINT|CONTEXT|LINE \d+): /,
  /\[(?:SQL|parameters): |\(Background on this error/,
  / {2}.* \[type=/,
  /Arguments: [({]/,
);

export const GO_PANIC: RegExp =
  /^(?:panic: |fatal error: |SIG[A-Z]+: |runtime: |unexpected fault address)/;
export const GOROUTINE: RegExp = /^(?:goroutine \d+ .*\]|runtime stack):$/;
export const GO_CALL: RegExp = /^(?:created by |panic\(|[\w/~-]+\.\S)/;
export const GO_FRAME: RegExp = /^(?:\t|#011)\S.*(?:\.go|\.s|>):\d/;
export const GO_EXIT: RegExp = /^exit status \d+$/;

/** Programs color their output on a terminal, which a container can have too. */
export function withoutColors(text: string): string {
  return text.includes(ESCAPE) ? text.replace(COLORS, "") : text;
}
