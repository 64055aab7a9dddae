/** A setup file. A response that does not match its OpenAPI document fails the test. */
import { afterAll, afterEach, expect } from "vitest";
import { takeResponseErrors } from "./http-responses.ts";

for (const hook of [afterEach, afterAll])
  hook(async () =>
    expect(await takeResponseErrors(), "responses that differ from their schemas").toEqual([]),
  );
