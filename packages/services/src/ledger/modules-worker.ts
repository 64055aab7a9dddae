/**
 * N-474: The first file of every thread that uses the ledger, if the chain has custom modules. It loads them before the thread's
 * own code, whose tables of routes, entities and events therefore include them.
 */
import { getEnvironmentData } from "node:worker_threads";
import { loadModules } from "@touchmark/client/native";
import { MODULES_WORKER_KEY, type ModulesWorkerData } from "./chain-modules.ts";

const { modules, entry }: ModulesWorkerData = Object(getEnvironmentData(MODULES_WORKER_KEY));
loadModules(modules);
await import(entry);
