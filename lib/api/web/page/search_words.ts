/** Text without the syntax of an expression, such as a name, a number or an email address. */
const WORDS = /^(?!record\.|(true|false)$)[\p{L}\p{N}@._:+/ -]+$/u;

/** Plain words become the expression that finds them in payloads. */
export function toExpression(text: string): string {
  return WORDS.test(text) ? `string(record.payload).contains("${text}")` : text;
}
