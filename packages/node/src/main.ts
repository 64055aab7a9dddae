#!/usr/bin/env node
import { runNodeMain } from "./app/run-main.ts";

await runNodeMain();
