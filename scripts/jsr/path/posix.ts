// Replaces jsr:@std/path/posix, as mod.ts replaces jsr:@std/path.

import * as impl from "npm:deno-std@1.4.0/path/posix/mod.js";

export const join: (...paths: string[]) => string = impl.join;

export const resolve: (...paths: string[]) => string = impl.resolve;

export const dirname: (path: string) => string = impl.dirname;

export const basename: (path: string, suffix?: string) => string = impl.basename;

export const extname: (path: string) => string = impl.extname;

export const toFileUrl: (path: string) => URL = impl.toFileUrl;
