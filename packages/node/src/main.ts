#!/usr/bin/env node
import { runNodeMain } from "./app/program.ts";

await runNodeMain();
