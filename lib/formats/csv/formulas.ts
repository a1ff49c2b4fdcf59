/** Tells text that a spreadsheet would run from text that only starts with a sign, such as a phone number. Pure. */

/** A spreadsheet can skip blanks and control characters, and takes full-width signs for the usual ones. */
// deno-lint-ignore no-control-regex
const SIGN = /^[\s\x00-\x1f]*(?=[-=+@＝＋－＠])/;
const NUMBER = /^[-+]\d[\d.,]*(?:e[-+]?\d+)?$/i;
const PHONE_NUMBER = /^\+(?=(?:\D*\d){4})[\d ().\/-]+$/;
/** A year outside 0 to 9999 has a sign. */
const DATE = /^[-+]\d{4,}-\d\d-\d\d$/;

const NAME_END = String.raw`\p{L}[\d._]{0,8}`;
const CELL = String.raw`\$?[a-z]{1,3}\$?\d{1,7}`;
const ARGUMENT = String.raw`[\s(+-]*(?:"|${CELL}\b|[\p{L}\d._]+\s*\()`;
/** Prose has `file(s)`, and remarks in brackets after a blank. */
const CALL = new RegExp(String.raw`${NAME_END}(?:\((?!s\))|\s+\(${ARGUMENT})`, "iu");
/** A command for another program, or a cell of another sheet or file. */
const LINK = new RegExp(String.raw`\||\S!${CELL}|['\]]!\w`, "i");

const OPERATORS = /[-+*\/^&<>=]+/;
const VALUE = new RegExp(String.raw`^(?:[\d.]+(?:,\d+)?(?:e\d+)?%?|${CELL}(?::${CELL})?)$`, "i");
const NAME = /^\p{L}[\p{L}\d_.]*$/u;

export function isFormula(text: string): boolean {
  const start = SIGN.exec(text)?.[0].length;
  if (start === undefined) return false;
  const rest = text.slice(start).normalize("NFKC").trimEnd();
  if (rest[0] === "=") return true;
  if (NUMBER.test(rest) || PHONE_NUMBER.test(rest) || DATE.test(rest)) return false;
  return CALL.test(rest) || LINK.test(rest) || isCalculation(rest);
}

/** Whether the name of a column is one with a leading `'` that protects its sign. */
export function isEscaped(name: string): boolean {
  return name[0] === "'" && SIGN.test(name.slice(1));
}

/** Words with a hyphen or a slash, such as `--dry-run` and `@scope/name`, are no calculation. */
function isCalculation(text: string): boolean {
  const body = text.slice(1).replaceAll(/"[^"]*"/g, "0").replaceAll(/[()]/g, " ");
  const operands = body.split(OPERATORS).map((it) => it.trim()).filter((it) => it !== "");
  const allowsNames = text[0] !== "@" && /[+*^]/.test(body);
  return operands.length > 1 &&
    operands.every((it) => VALUE.test(it) || (allowsNames && NAME.test(it)));
}
