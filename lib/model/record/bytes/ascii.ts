/** The bytes of ASCII that JSON gives a meaning. The bundler inlines constants only from a file without imports. */

export const TAB = 0x09;
export const NEWLINE = 0x0a;
export const RETURN = 0x0d;
export const SPACE = 0x20;
export const QUOTE = 0x22;
export const PLUS = 0x2b;
export const COMMA = 0x2c;
export const MINUS = 0x2d;
export const POINT = 0x2e;
export const ZERO = 0x30;
export const NINE = 0x39;
export const COLON = 0x3a;
export const OPEN_BRACKET = 0x5b;
export const BACKSLASH = 0x5c;
export const CLOSE_BRACKET = 0x5d;
export const SMALL_E = 0x65;
export const SMALL_F = 0x66;
export const SMALL_N = 0x6e;
export const SMALL_T = 0x74;
export const SMALL_U = 0x75;
export const OPEN_BRACE = 0x7b;
export const CLOSE_BRACE = 0x7d;

/** A closing bracket or brace follows the opening one by so much. */
export const TO_CLOSER = 2;
/** Makes a capital letter small, and a bracket a brace. */
export const CASE_BIT = 0x20;

/** The bytes of `true`, `null` and `fals`, in little-endian order. */
export const TRUE_WORD = 0x65757274;
export const NULL_WORD = 0x6c6c756e;
export const FALS_WORD = 0x736c6166;
