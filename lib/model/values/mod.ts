/**
 * values: parses, prints, compares and widens typed values. A format or database only maps types and packs bytes.
 *
 * In:  a `FieldType`, and JSON text or a `Value`; a `Notation` for what differs between systems.
 * Out: the exact value or none; its JSON text; how a value fits a type; a type that holds two others.
 * Never: changes a value, except that a fraction becomes the nearest float, which `fitOf` reports, and in `roundTo`.
 */
export * from "./bytes.ts";
export { dateOf, daysOf } from "./calendar.ts";
export * from "./decimals.ts";
export * from "./fit.ts";
export * from "./floats.ts";
export * from "./nearest_floats.ts";
export * from "./notation.ts";
export * from "./parse.ts";
export * from "./print.ts";
export * from "./round.ts";
export * from "./times.ts";
export * from "./type_names.ts";
export * from "./usual_bytes.ts";
export * from "./widen.ts";
