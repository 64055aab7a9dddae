/**
 * N-474: The first file of every thread that uses the ledger, if the chain has custom modules. It loads them before the thread's
 * own code, whose tables of routes, entities and events therefore include them.
 */
import { loadModules } from "@touchmark/client/native";
import { modulesWorkerData } from "./chain-modules.ts";

const { modules, entry } = modulesWorkerData();
loadModules(modules);
await import(entry);
