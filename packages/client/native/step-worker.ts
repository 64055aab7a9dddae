/** Tessellates one STEP file. Open CASCADE is under the LGPL, so it is loaded from its package and never bundled. */
import { parentPort, workerData } from "node:worker_threads";
import openCascade from "occt-import-js";
import { tessellate } from "../src/files/catalogue/step.ts";

parentPort?.postMessage(await tessellate(openCascade, workerData));
