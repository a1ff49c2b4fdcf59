/** A protobuf enum names each value by a prefix and the value in upper case: `STAGE_TYPE_SINK`. */

export function toWireEnum<Prefix extends string, Value extends string>(
  prefix: Prefix,
  value: Value,
): `${Prefix}_${Uppercase<Value>}` {
  return `${prefix}_${value.toUpperCase() as Uppercase<Value>}`;
}

/** Returns the values by their protobuf names. `unspecified` is the value of a field that is not set. */
export function byWireName<const Value extends string>(
  prefix: string,
  values: readonly Value[],
  unspecified?: Value,
): ReadonlyMap<string, Value> {
  const named = values.map((value): [string, Value] => [toWireEnum(prefix, value), value]);
  return new Map(unspecified ? [[`${prefix}_UNSPECIFIED`, unspecified], ...named] : named);
}
