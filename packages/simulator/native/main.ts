#!/usr/bin/env node
import { exitAfter, sim } from "./command.ts";

await exitAfter(sim(process.argv.slice(2), "npx sim"));
