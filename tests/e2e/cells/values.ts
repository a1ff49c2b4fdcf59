// The kinds of columns, and their values in the notation of PostgreSQL. Bytes are hex digits, and arrays JSON.

export type Kind = keyof typeof VALUES;

type Values = {
  /** A value that needs no escape, and fits each type of a target. */
  readonly plain: (row: number) => string;
  /** Values that each source can hold, and each new target accepts. */
  readonly awkward: readonly string[];
};

const pad = (value: number): string => String(value).padStart(2, "0");
const dateOf = (row: number): string => `2026-${pad(1 + row % 12)}-${pad(1 + row % 28)}`;
const timeOf = (row: number): string => `${pad(row % 24)}:${pad(row % 60)}:${pad(row % 59)}`;

const ESCAPED = [
  '"',
  'say "hi"',
  "it's",
  "\\",
  "C:\\new\\table\\",
  '\\"',
  "\\u0041",
  "a\tb",
  "a\nb",
  "a\r\nb",
  "a\rb",
  "\n",
  "\\N",
  "\\.",
  "a\n\\.\nb",
  "\x01\x1a\x1f\x7f",
  "\b\f\v",
];
const FORMULAS = [
  "=1+1",
  "+49 30",
  "-x",
  "-12.5",
  "@a",
  "\t=1",
  "\r=1",
  " =1",
  "\u00a0=1",
  "\u2003+a",
  "\u3000@a",
  "\ufeff=1",
  "＝1",
  "＋a",
  "－a",
  "＠a",
  '=A1&","',
];
const UNICODE = ["Größe 日本", "😀𝒳", "a\ufeffb", "\ufeff", "a\u2028b\u2029", "\u0085", "\ufffd"];
const LOOKALIKES = ["", " ", "  a  ", "null", "NULL", "true", "NaN", "1.50", '{"a":1}', "#a"];
const DELIMITED = ["a,b", "a;b", "a|b", ",", "1,5"];
const LONG = ["x".repeat(300), 'é"\\\n'.repeat(2_000), "long text ".repeat(10_000)];
const FRACTIONS = [".5", ".05", ".120", ".1234", ".00001", ".999999", ".000000"];

export const VALUES = {
  text: {
    plain: (row) => `customer ${row % 997}`,
    awkward: [...ESCAPED, ...FORMULAS, ...UNICODE, ...LOOKALIKES, ...DELIMITED, ...LONG],
  },
  code: { plain: (row) => `0${1000 + row % 9_000}`, awkward: ["0", "007", "00", "1E5", "+1", ""] },
  int16: { plain: (row) => `${row % 100}`, awkward: ["0", "-1", "32767", "-32768"] },
  int32: {
    plain: (row) => `${row % 30_000}`,
    awkward: ["32768", "-32769", "2147483647", "-2147483648"],
  },
  int64: {
    plain: (row) => `${row * 1_001}`,
    awkward: [
      "2147483648",
      "-2147483649",
      "9007199254740991",
      "9007199254740992",
      "9007199254740993",
      "-9007199254740993",
      "9223372036854775807",
      "-9223372036854775808",
    ],
  },
  uint64: {
    plain: (row) => `${row}`,
    awkward: ["0", "4294967295", "9223372036854775808", "18446744073709551615"],
  },
  amount: {
    plain: (row) => `${row % 1_000}.${pad(row % 100)}`,
    awkward: ["0.00", "-0.01", "10.00", "12.30", "9999999.99", "-9999999.99"],
  },
  decimal38: {
    plain: (row) => `${row}.2500000000`,
    awkward: [
      "0.0000000001",
      "-0.0000000010",
      "900719925.4740993000",
      "9999999999999999999999999999.9999999999",
      "-1234567890123456789012345678.0123456789",
    ],
  },
  numeric: {
    plain: (row) => `${row}.5`,
    awkward: ["0", "1.500", "100", "-0.000001", "123456789012345678.9", "0.12345678901234567"],
  },
  float: { plain: (row) => `${row % 100}.5`, awkward: ["0.1", "-1e-7", "16777216", "3e38"] },
  double: {
    plain: (row) => `${row}.25`,
    awkward: [
      "0",
      "3",
      "0.30000000000000004",
      "-1.2345678901234567",
      "1e-7",
      "1e15",
      "1e21",
      "1.5e+300",
      "2.2250738585072014e-308",
    ],
  },
  boolean: { plain: (row) => `${row % 3 === 0}`, awkward: ["true", "false"] },
  date: {
    plain: dateOf,
    awkward: ["1000-01-01", "1582-10-10", "1677-09-21", "1969-12-31", "2024-02-29", "9999-12-31"],
  },
  time: {
    plain: timeOf,
    awkward: ["00:00:00", "23:59:59.999999", ...FRACTIONS.map((it) => `12:00:00${it}`)],
  },
  local: {
    plain: (row) => `${dateOf(row)} ${timeOf(row)}`,
    awkward: [
      "1677-09-21 00:12:43",
      "1969-12-31 23:59:59.999999",
      "2000-02-29 00:00:00",
      "2026-03-08 02:30:00",
      "2262-04-11 23:47:17",
      "9999-12-31 23:59:59.999999",
      ...FRACTIONS.map((it) => `2026-03-01 12:00:00${it}`),
    ],
  },
  instant: {
    plain: (row) => `${dateOf(row)} ${timeOf(row)}+00`,
    awkward: [
      "1970-01-01 00:00:01Z",
      "2024-02-29T23:59:59Z",
      "2024-03-01 00:00:00+05:30",
      "2026-11-01 01:30:00-08",
      "2026-12-31 23:00:00-0330",
      "2038-01-19 03:14:07+00:00",
      ...FRACTIONS.map((it) => `2026-03-01 12:00:00${it}+00`),
    ],
  },
  uuid: {
    plain: (row) => `123e4567-e89b-42d3-a456-${String(row).padStart(12, "0")}`,
    awkward: ["00000000-0000-0000-0000-000000000000", "FFFFFFFF-FFFF-4FFF-BFFF-FFFFFFFFFFFF"],
  },
  bytes: {
    plain: (row) => `ab${pad(row % 100)}`,
    awkward: ["", "00", "00ff", "5c4e", "0a0d09225c", "fbff", "c328".repeat(5_000)],
  },
  json: {
    plain: (row) => `{"n":${row}}`,
    awkward: [
      "null",
      "true",
      '""',
      '"=1"',
      '"a\\nb\\\\ \\"c\\" \\u00e9"',
      "-1.50",
      "[]",
      '{\n\t"b": [1, null],\r\n "a": "😀,"\n}',
      '{"n":9007199254740993}',
    ],
  },
  integers: { plain: (row) => `[${row},2]`, awkward: ["[]", "[null]", "[-2147483648,0]"] },
  texts: {
    plain: (row) => `["t${row % 9}"]`,
    awkward: ["[]", '["",null,"NULL"]', '["a,b","{c}","d\\"e\\\\","f\\ng"]'],
  },
  choice: { plain: (row) => row % 2 === 0 ? "new" : "paid", awkward: ["a,b", "=x", 'é"'] },
  /** MySQL prints it with leading zeros. */
  zerofill: { plain: (row) => `${row}`, awkward: ["0", "42", "4294967295"] },
  /** A column of SQLite without a type. Its values are SQL. */
  mixed: {
    plain: (row) => `${row}`,
    awkward: ["1.0", "1.5", "9223372036854775807", "0.30000000000000004"],
  },
} as const satisfies Record<string, Values>;

/** The labels of the enum `choice`. */
export const CHOICES: readonly string[] = ["new", "paid", ...VALUES.choice.awkward];
