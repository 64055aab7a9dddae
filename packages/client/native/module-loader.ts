/**
 * N-474: runs custom modules from the bytes whose digest was checked. A module's one import is linked to this
 * thread's own copy of the API, whether the program runs from source files or from a bundle.
 */
import { createRequire, registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { bytesToHex } from "@touchmark/core";
import {
  type CustomModule,
  findIncompatibility,
  isCustomModule,
  manufacturingLedger,
  setCustomModules,
  withModule,
} from "@touchmark/state";
import * as api from "@touchmark/state/module";
import { moduleLabel } from "./module-directory.ts";
import { ModuleError } from "./module-error.ts";
import type { ModulePackage } from "./module-package.ts";

const API_NAME = "@touchmark/state/module";
/** No such directory exists, but `require` gives every module a file URL. */
const BASE_URL = pathToFileURL("/touchmark-module/").href;
const API_URL = `${BASE_URL}api`;

/** The sources that the hooks serve, by URL. Empty until the first module is loaded. */
const sources = new Map<string, string>();

/** The hooks stay registered, so they also refuse an `import()` that a module calls later. */
function addHooks(): void {
  registerHooks({
    resolve(specifier, context, next) {
      if (context.parentURL?.startsWith(BASE_URL) !== true) {
        return sources.has(specifier) ? { url: specifier, shortCircuit: true } : next(specifier, context);
      }
      if (specifier === API_NAME) return { url: API_URL, shortCircuit: true };
      throw new Error(`it imports ${specifier}, but may import only ${API_NAME}. Bundle it into one file`);
    },
    load(url, context, next) {
      const source = sources.get(url);
      return source === undefined ? next(url, context) : { format: "module", source, shortCircuit: true };
    },
  });
}

function importSource(url: string, source: string) {
  if (sources.size === 0) addHooks();
  sources.set(url, source);
  // N-1020: a thread changes its modules between two blocks, so it cannot wait for `import()`.
  return createRequire(process.execPath)(url);
}

function linkApi(): void {
  const names = Object.keys(api).join(", ");
  const source = `export let ${names}; export default (api) => { ({ ${names} } = api); };`;
  importSource(API_URL, source).default(api);
}

function evaluate(module: ModulePackage): CustomModule {
  linkApi();
  try {
    const url = `${BASE_URL}${bytesToHex(module.digest)}`;
    const exported: unknown = importSource(url, new TextDecoder().decode(module.code)).default;
    if (isCustomModule(exported)) return exported;
    throw new Error("its default export must be the result of customModule()");
  } catch (cause) {
    throw new ModuleError("MODULE_INVALID", {
      message: `cannot load the module ${moduleLabel(module)}`,
      cause,
    });
  }
}

let loaded: readonly ModulePackage[] = [];

/** The modules that this thread runs. */
export function loadedModules(): readonly ModulePackage[] {
  return loaded;
}

/** Runs the modules' code, and makes them this thread's only custom modules. */
export function loadModules(packages: readonly ModulePackage[]): void {
  if (packages.length === 0 && loaded.length === 0) return;
  const modules = packages.map(evaluate);
  try {
    setCustomModules(manufacturingLedger, modules);
  } catch (cause) {
    throw new ModuleError("MODULE_INVALID", {
      message: `cannot use ${packages.map(moduleLabel).join(" with ")}`,
      cause,
    });
  }
  loaded = packages;
}

/** N-1021: throws unless `next` can join the `current` modules, or replace the one of its name. It runs their code. */
export function checkModuleChange(current: readonly ModulePackage[], next: ModulePackage): void {
  const replaced = current.find((it) => it.name === next.name);
  const change = replaced && findIncompatibility(evaluate(replaced), evaluate(next));
  if (replaced !== undefined && change !== undefined) {
    throw new ModuleError("MODULE_INVALID", {
      message: `${moduleLabel(next)} cannot replace ${moduleLabel(replaced)}, because it removes or changes the ${change}`,
    });
  }
  const before = loaded;
  loadModules(withModule(current, next));
  loadModules(before);
}
