/** An entry of an index has the start of its name, the range of its value, the distance to the next field, and a tag. */
export const NAME_AT = 0;
export const VALUE_AT = 1;
export const VALUE_END = 2;
export const TO_NEXT = 3;
export const NAME_TAG = 4;
export const ENTRY_INTS = 5;
