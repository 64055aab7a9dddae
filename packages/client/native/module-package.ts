/** N-473: reads a custom module from its npm package, without running any of it. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, posix, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import { isRejection, validate } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { type CustomModuleEntry, customModuleEntry } from "@touchmark/state";
import { ModuleError } from "./module-error.ts";

export interface ModulePackage extends CustomModuleEntry {
  /** The package's `main` file. */
  readonly code: Uint8Array;
}

type ReadFile = (path: string) => Buffer;

const UNPACKED_BYTES_MAX = 64 * 1024 * 1024;
const TAR_BLOCK_BYTES = 512;
/** The offset and the length of the fields in a ustar header. */
const TAR_FIELDS = { name: [0, 100], size: [124, 12], prefix: [345, 155] } as const;
const PACKAGE_NAME = /^(?:@[\w.-]+\/)?[\w.-]+$/;
const VERSION = /^[\w.+-]+$/;

/** Unpacks in memory, so a path in the archive never reaches the file system. */
function tarballReader(file: string): ReadFile {
  const tar = gunzipSync(readFileSync(file), { maxOutputLength: UNPACKED_BYTES_MAX });
  const files = new Map<string, Buffer>();
  for (let at = 0; at + TAR_BLOCK_BYTES <= tar.length && tar[at] !== 0;) {
    const field = ([offset, length]: readonly [number, number]) =>
      tar.toString("utf8", at + offset, at + offset + length).split("\0")[0] ?? "";
    const size = Number.parseInt(field(TAR_FIELDS.size), 8);
    if (!(size >= 0)) throw new Error("it is not a tar archive");
    // npm puts all files in one top-level directory.
    const path = posix.join(field(TAR_FIELDS.prefix), field(TAR_FIELDS.name)).replace(/^[^/]*\//, "");
    at += TAR_BLOCK_BYTES;
    files.set(path, tar.subarray(at, at + size));
    at += Math.ceil(size / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
  }
  return (path) => {
    const contents = files.get(posix.normalize(path));
    if (contents === undefined) throw new Error(`it has no ${path}`);
    return contents;
  };
}

function installedPackage(name: string, directory: string): string {
  const path = join(directory, "node_modules", name);
  if (existsSync(path)) return path;
  if (dirname(directory) === directory) throw new Error("no such file, directory or installed package");
  return installedPackage(name, dirname(directory));
}

function readerOf(source: string): ReadFile {
  const location = existsSync(source) ? source : installedPackage(source, resolve());
  return statSync(location).isFile() ? tarballReader(location) : (path) => readFileSync(join(location, path));
}

/** `source` is a tarball, a directory, or the name of a package that is installed for the working directory. */
export function readModulePackage(source: string): ModulePackage {
  try {
    const read = readerOf(source);
    const { name, version, main }: Record<string, unknown> = JSON.parse(
      read("package.json").toString("utf8"),
    );
    if (typeof main !== "string") throw new Error("its package.json has no main field");
    const code = Uint8Array.from(read(main));
    const entry = validate(customModuleEntry, { name, version, digest: nativeHasher.sha256(code) });
    if (isRejection(entry) || !PACKAGE_NAME.test(entry.name) || !VERSION.test(entry.version)) {
      throw new Error("its package.json needs a valid name and version");
    }
    return { ...entry, code };
  } catch (cause) {
    throw new ModuleError("MODULE_PACKAGE_INVALID", {
      message: `cannot read the module package ${source}`,
      cause,
    });
  }
}
