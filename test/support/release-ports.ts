/** A setup file. A whole run needs more port ranges than there are, so each test file returns its own. */
import { afterAll } from "vitest";
import { releasePorts } from "./ports.ts";

afterAll(() => releasePorts());
