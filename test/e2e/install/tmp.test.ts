import { test } from "vitest";
import { expectReleasedChainContinues } from "./support/upgrade-story.ts";
test("x", () => expectReleasedChainContinues("/tmp/arch"));
