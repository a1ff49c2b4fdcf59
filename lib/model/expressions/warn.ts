/** Gets the reason why the result of an expression may not be what is meant. */
export type Warn = (text: string) => void;
